//! Members that fork their feeds, and which branch counts.

mod both_final;
mod finality;
mod repeated;
