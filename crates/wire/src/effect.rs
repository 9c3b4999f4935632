//! The warnings of effect summaries.

use crate::v1::EffectWarning;

impl EffectWarning {
    /// Adds this warning to a list that has each code once. Those without a code are told apart by their text.
    pub fn add_to(self, warnings: &mut Vec<Self>) {
        let kind = |it: &Self| {
            it.why_diagnostic
                .as_ref()
                .map(|it| it.code)
                .ok_or_else(|| it.why.clone())
        };
        match warnings.iter_mut().find(|it| kind(it) == kind(&self)) {
            Some(known) => known.count = known.count.saturating_add(self.count),
            None => warnings.push(self),
        }
    }
}
