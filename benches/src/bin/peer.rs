//! The application that is compared with Java's; see `benches::peer`.

#[path = "../allocator.rs"]
mod allocator;

fn main() -> anyhow::Result<()> {
    allocator::release_memory_under_pressure();
    benches::peer::client(std::env::args().skip(1).collect())
}
