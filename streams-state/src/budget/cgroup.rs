//! Finds the memory limit of this process's control group. The formats are those of `cgroups(7)` and `proc_pid_mountinfo(5)`.

use std::path::Path;

#[derive(Clone, Copy, PartialEq)]
enum Version {
    V1,
    V2,
}

/// A mounted hierarchy that may have the memory controller.
struct Mount<'a> {
    version: Version,
    /// The group that the mount point shows.
    group: &'a str,
    point: &'a str,
}

/// These are read even if the list of mounts is not available.
const USUAL_MOUNTS: [Mount<'static>; 2] = [
    Mount {
        version: Version::V1,
        group: "/",
        point: "/sys/fs/cgroup/memory",
    },
    Mount {
        version: Version::V2,
        group: "/",
        point: "/sys/fs/cgroup",
    },
];

/// Returns the smallest limit of this process's group and its ancestors, in either version. `root` has `proc` and `sys`.
pub(super) fn group_limit(root: &Path) -> Option<u64> {
    let groups = read(&root.join("proc/self/cgroup"));
    let mounts = read(&root.join("proc/self/mountinfo"));
    let mut limits = Vec::new();
    for mount in mounts.lines().filter_map(Mount::parse).chain(USUAL_MOUNTS) {
        let own = Path::new(own_group(&groups, mount.version).unwrap_or("/"));
        let Ok(below) = own.strip_prefix(mount.group) else {
            continue;
        };
        let point = root.join(mount.point.trim_start_matches('/'));
        for group in below.ancestors() {
            limits.extend(limit_of(&point.join(group), mount.version));
        }
    }
    limits.into_iter().min()
}

impl<'a> Mount<'a> {
    fn parse(line: &'a str) -> Option<Self> {
        let (place, file_system) = line.split_once(" - ")?;
        let mut file_system = file_system.split(' ');
        let version = match file_system.next()? {
            "cgroup2" => Version::V2,
            "cgroup" if has_memory(file_system.next_back()?) => Version::V1,
            _ => return None,
        };
        let mut place = place.split(' ').skip(3);
        let (group, point) = (place.next()?, place.next()?);
        Some(Mount { version, group, point })
    }
}

fn own_group(groups: &str, version: Version) -> Option<&str> {
    groups.lines().find_map(|line| {
        let (controllers, path) = line.split_once(':')?.1.split_once(':')?;
        let is_wanted = match version {
            Version::V1 => has_memory(controllers),
            Version::V2 => controllers.is_empty(),
        };
        is_wanted.then_some(path)
    })
}

fn has_memory(controllers: &str) -> bool {
    controllers.split(',').any(|name| name == "memory")
}

fn limit_of(group: &Path, version: Version) -> Option<u64> {
    let number = |text: &str| text.trim().parse::<u64>().ok();
    if version == Version::V2 {
        return number(&read(&group.join("memory.max")));
    }
    // A container cannot see the directories of its ancestors, but the statistics include their limits.
    let statistics = read(&group.join("memory.stat"));
    let inherited = statistics
        .lines()
        .find_map(|line| number(line.strip_prefix("hierarchical_memory_limit ")?));
    let own = number(&read(&group.join("memory.limit_in_bytes")));
    own.into_iter().chain(inherited).min()
}

/// A file that cannot be read sets no limit.
fn read(file: &Path) -> String {
    String::from_utf8_lossy(&std::fs::read(file).unwrap_or_default()).into_owned()
}
