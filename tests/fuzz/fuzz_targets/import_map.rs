//! `interlock_fuzzing::import_map` on what libFuzzer finds.
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| interlock_fuzzing::import_map(bytes));
