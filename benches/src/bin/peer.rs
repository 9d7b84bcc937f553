//! The application that is compared with Java's; see `benches::peer`.

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> anyhow::Result<()> {
    benches::peer::client(std::env::args().skip(1).collect())
}
