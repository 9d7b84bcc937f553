//! The allocator of a generated service. Programs include this file, so that the library's tests keep the system's.

use mimalloc::sys::mi_option_purge_delay;
use streams_app::dsl::{MemoryPressure, on_memory_pressure};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Makes mimalloc return freed memory at once while the process is near `memory.max.bytes`. That takes more CPU time.
pub(crate) fn release_memory_under_pressure() {
    let usual_delay_ms = mimalloc::option_get(mi_option_purge_delay);
    on_memory_pressure(move |pressure| {
        if pressure == MemoryPressure::High {
            mimalloc::collect(true);
            mimalloc::option_set(mi_option_purge_delay, 0);
        } else {
            mimalloc::option_set(mi_option_purge_delay, usual_delay_ms);
        }
    });
}
