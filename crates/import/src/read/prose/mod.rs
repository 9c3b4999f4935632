//! The usual words of free text, which no map can list beforehand. With them, an import notices a
//! new caption that matters, another date, and a remark that contradicts its row.

pub(crate) mod caption;
pub(crate) mod list_date;
pub(crate) mod remarks;
