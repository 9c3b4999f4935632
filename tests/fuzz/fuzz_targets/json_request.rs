//! `interlock_fuzzing::json_request` on what libFuzzer finds.
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| interlock_fuzzing::json_request(bytes));
