//! The comments of the proto files.

use std::collections::HashMap;

use prost_reflect::FileDescriptor;

/// The comments of one file, each by the place of what it stands before.
pub(super) struct Comments(HashMap<Vec<i32>, String>);

impl Comments {
    pub(super) fn of(file: &FileDescriptor) -> Self {
        let places = file.file_descriptor_proto().source_code_info.iter();
        let comments = places.flat_map(|info| &info.location).filter_map(|place| {
            let lines = place.leading_comments.as_ref()?.lines().map(str::trim);
            Some((
                place.path.clone(),
                lines.collect::<Vec<_>>().join("\n").trim().to_owned(),
            ))
        });
        Self(comments.collect())
    }

    /// The comment on a descriptor, by its path; empty if it has none.
    pub(super) fn at(&self, path: &[i32]) -> &str {
        self.0.get(path).map_or("", String::as_str)
    }
}
