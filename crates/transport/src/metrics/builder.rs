//! Metrics with the values of one scrape.

use std::sync::atomic::AtomicU64;

use interlock_record::{Time, saturating_i64};
use prometheus_client::encoding::prometheus_text;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::metrics::histogram::{Histogram, exponential_buckets};
use prometheus_client::registry::{Registry, Unit};

const MICROS_PER_SECOND: i64 = 1_000_000;

/// Labels and their values.
pub type Labels = Vec<(&'static str, String)>;

/// Seconds: 50 µs and twice as much each time, up to 1.6 s.
pub fn durations() -> Histogram {
    Histogram::new(exponential_buckets(0.000_05, 2.0, 16))
}

/// Registers metrics, each with its help.
pub struct MetricsBuilder {
    /// For metrics that outlive a scrape, such as histograms.
    pub registry: Registry,
}

impl Default for MetricsBuilder {
    fn default() -> Self {
        Self {
            registry: Registry::with_prefix("interlock"),
        }
    }
}

impl MetricsBuilder {
    /// The metrics in Prometheus' text format.
    ///
    /// # Errors
    /// When a metric cannot be encoded.
    pub fn text(&self) -> Result<String, std::fmt::Error> {
        let mut text = String::new();
        prometheus_text::encode(&mut text, &self.registry)?;
        Ok(text)
    }

    /// A counter without labels.
    pub fn counter(&mut self, name: &str, help: &str, value: u64) {
        let counter: Counter = Counter::default();
        counter.inc_by(value);
        self.registry.register(name, help, counter);
    }

    /// A gauge without labels.
    pub fn gauge(&mut self, name: &str, help: &str, value: u64) {
        let gauge: Gauge = Gauge::default();
        gauge.set(saturating_i64(value));
        self.registry.register(name, help, gauge);
    }

    /// A gauge that is 1 while a condition holds, and otherwise 0.
    pub fn condition(&mut self, name: &str, help: &str, holds: bool) {
        self.gauge(name, help, holds.into());
    }

    /// A counter for each set of labels.
    pub fn counters(
        &mut self,
        name: &str,
        help: &str,
        values: impl Iterator<Item = (Labels, u64)>,
    ) {
        let family = Family::<Labels, Counter>::default();
        for (labels, value) in values {
            family.get_or_create(&labels).inc_by(value);
        }
        self.registry.register(name, help, family);
    }

    /// A gauge of a point in time; missing where there is none.
    pub fn moment(&mut self, name: &str, help: &str, at: Option<Time>) {
        if let Some(at) = at {
            let gauge: Gauge = Gauge::default();
            gauge.set(at.micros().div_euclid(MICROS_PER_SECOND));
            self.registry.register(name, help, gauge);
        }
    }

    /// Gauges of signed seconds.
    pub fn seconds(&mut self, name: &str, help: &str, values: impl Iterator<Item = (Labels, f64)>) {
        let family = Family::<Labels, Gauge<f64, AtomicU64>>::default();
        for (labels, value) in values {
            family.get_or_create(&labels).set(value);
        }
        self.registry
            .register_with_unit(name, help, Unit::Seconds, family);
    }

    /// A gauge for each set of labels.
    pub fn gauges(&mut self, name: &str, help: &str, values: impl Iterator<Item = (Labels, u64)>) {
        let family = Family::<Labels, Gauge>::default();
        for (labels, value) in values {
            family.get_or_create(&labels).set(saturating_i64(value));
        }
        self.registry.register(name, help, family);
    }
}
