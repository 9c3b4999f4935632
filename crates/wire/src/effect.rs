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

    /// Replaces the case numbers, which warnings put in quotes, with an ellipsis.
    pub fn remove_cases(&mut self) {
        let args = self
            .why_diagnostic
            .iter_mut()
            .flat_map(|it| it.args.values_mut());
        for text in args.chain([&mut self.why]) {
            if let Some((first, last)) = text.find('"').zip(text.rfind('"')) {
                text.replace_range(first..=last, "…");
            }
        }
    }
}
