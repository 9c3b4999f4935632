//! Conversions of counts and sizes, which give the maximum for a value that does not fit.

/// The value, or `u32::MAX` if it is out of range.
pub fn saturating_u32(value: impl TryInto<u32>) -> u32 {
    value.try_into().unwrap_or(u32::MAX)
}

/// The value, or `u64::MAX` if it is out of range.
pub fn saturating_u64(value: impl TryInto<u64>) -> u64 {
    value.try_into().unwrap_or(u64::MAX)
}

/// The value, or `usize::MAX` if it is out of range.
pub fn saturating_usize(value: impl TryInto<usize>) -> usize {
    value.try_into().unwrap_or(usize::MAX)
}

/// The value, or `i64::MAX` if it is out of range.
pub fn saturating_i64(value: impl TryInto<i64>) -> i64 {
    value.try_into().unwrap_or(i64::MAX)
}
