//! `interlock_fuzzing::http2_headers` on what libFuzzer finds.
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| interlock_fuzzing::http2_headers(bytes));
