package io.schism.docker.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * The keys of a Compose file that Schism understands: each stays inside its container, or {@link ComposeIsolation}
 * changes or removes it. Any other key might reach this machine, whether Compose has it today or adds it later.
 */
final class ComposeKeys {
    /** What a part of the file may hold. */
    @FunctionalInterface
    private interface Shape {
        /** Returns what is not understood in a value, as {@code PATH} or {@code PATH: VALUE}. */
        Stream<String> unknown(String path, JsonNode value);
    }

    private static final Shape ANYTHING = (path, value) -> Stream.empty();

    /**
     * The capabilities whose effect ends at the container. SYS_TIME is not among them: an NTP client could answer a clock
     * fault by setting this machine's clock.
     */
    private static final Shape CAPABILITY = text("(?i)(CAP_)?(AUDIT_WRITE|CHECKPOINT_RESTORE|CHOWN|DAC_OVERRIDE|FOWNER"
            + "|FSETID|IPC_(LOCK|OWNER)|KILL|LEASE|LINUX_IMMUTABLE|MKNOD|NET_(ADMIN|BIND_SERVICE|BROADCAST|RAW)"
            + "|SET(FCAP|GID|PCAP|UID)|SYS_(CHROOT|NICE|PTRACE|RESOURCE))");

    private static final Shape NAMESPACE = text("|none|private|shareable|keep-id.*|service:.*");

    private static final Keys GRANT = keys("source target uid gid mode");

    private static final Keys MOUNT = keys("source target read_only consistency")
            .with("type", text("bind|volume|tmpfs|image"))
            .with(
                    "bind",
                    keys("propagation create_host_path selinux").with("recursive", text("enabled|disabled|readonly")))
            .with("volume", keys("labels nocopy subpath"))
            .with("tmpfs", keys("size mode"))
            .with("image", keys("subpath"));

    private static final Keys CONTAINER = keys("""
                    command entrypoint environment env_file user group_add working_dir umask init read_only
                    image platform pull_policy pull_refresh_after isolation cap_drop stop_grace_period stop_signal
                    hostname domainname dns dns_opt dns_search extra_hosts mac_address sysctls
                    cpus cpuset cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares
                    mem_limit mem_reservation mem_swappiness memswap_limit oom_kill_disable oom_score_adj
                    blkio_config pids_limit shm_size storage_opt tmpfs ulimits
                    annotations labels label_file logging
                    """)
            .with("network_mode pid ipc uts cgroup userns_mode", NAMESPACE)
            .with("cap_add", CAPABILITY)
            .with("security_opt", text("(no-new-privileges|seccomp|apparmor|label)([:=].*)?"))
            .with("runtime", text("runc|crun|runsc"))
            .with("volumes", MOUNT)
            .with("volumes_from", text("(?!container:).*"))
            .with("secrets configs", GRANT)
            .with("networks", named(keys("""
                    aliases interface_name ipv4_address ipv6_address link_local_ips mac_address driver_opts
                    priority gw_priority use_service_name_alias
                    """)));

    /** A build has the network and the credentials that it has without Schism, but no privileges. */
    private static final Keys BUILD = keys("""
                    context dockerfile dockerfile_inline additional_contexts args target platforms labels tags
                    cache_from cache_to no_cache no_cache_filter pull provenance sbom
                    network extra_hosts ssh isolation shm_size ulimits
                    """).with("secrets", GRANT);

    private static final Keys DEPLOY = keys("""
                    mode replicas restart_policy endpoint_mode labels placement rollback_config update_config
                    """)
            .with("resources", keys("").with("limits reservations", keys("cpus memory pids generic_resources")));

    private static final Keys SERVICE = CONTAINER
            .with("container_name profiles scale restart links ports expose attach stdin_open tty", ANYTHING)
            .with("develop extends", ANYTHING)
            .with("build", BUILD)
            .with("deploy", DEPLOY)
            .with("depends_on", named(keys("condition required restart")))
            .with("healthcheck", keys("test disable interval timeout retries start_period start_interval"))
            .with("pre_start", CONTAINER.with("per_replica", ANYTHING))
            .with("post_start pre_stop", keys("command user working_dir environment"));

    private static final Keys RESOURCE = keys("name external labels");

    private static final Keys IPAM = keys("options")
            .with("driver", text("default"))
            .with("config", keys("subnet ip_range gateway aux_addresses"));

    private static final Keys FILE = keys("name version include services models")
            .with("volumes", named(RESOURCE.with("driver driver_opts", ANYTHING)))
            .with(
                    "networks",
                    named(RESOURCE.with("driver driver_opts internal attachable enable_ipv4 enable_ipv6", ANYTHING)
                            .with("ipam", IPAM)))
            .with("secrets configs", named(RESOURCE.with("file environment content", ANYTHING)));

    private ComposeKeys() {}

    /** Returns what is not understood in a service, such as {@code pre_start.privileged} or {@code pid: host}. */
    static List<String> unknownInService(JsonNode service) {
        return SERVICE.unknown("", service).distinct().sorted().toList();
    }

    /** Returns what is not understood outside the services. */
    static List<String> unknownInFile(JsonNode root) {
        return FILE.unknown("", root).toList();
    }

    /** An object with these keys and any extensions, or a list of such objects. */
    private record Keys(Map<String, Shape> shapes) implements Shape {
        /** Returns a copy with further keys, which are separated by white space. */
        Keys with(String keys, Shape shape) {
            Map<String, Shape> all = new HashMap<>(shapes);
            Pattern.compile("\\S+").matcher(keys).results().forEach(key -> all.put(key.group(), shape));
            return new Keys(all);
        }

        @Override
        public Stream<String> unknown(String path, JsonNode value) {
            return elements(value)
                    .flatMap(JsonNode::propertyStream)
                    .filter(entry -> !entry.getKey().startsWith("x-")
                            && !entry.getValue().isNull())
                    .flatMap(entry -> shapes.getOrDefault(entry.getKey(), (key, any) -> Stream.of(key))
                            .unknown(path.isEmpty() ? entry.getKey() : path + "." + entry.getKey(), entry.getValue()));
        }
    }

    /** Returns keys that may have any value. */
    private static Keys keys(String keys) {
        return new Keys(Map.of()).with(keys, ANYTHING);
    }

    /** Returns the shape of an object whose keys the user chooses. */
    private static Shape named(Shape each) {
        return (path, value) ->
                value.propertyStream().flatMap(entry -> each.unknown(path + "." + entry.getKey(), entry.getValue()));
    }

    /** Returns the shape of a text, or a list of texts. */
    private static Shape text(String regex) {
        Predicate<String> understood = Pattern.compile(regex).asMatchPredicate();
        return (path, value) -> elements(value)
                .map(element -> element.asString(element.toString()))
                .filter(understood.negate())
                .map(text -> path + ": " + text);
    }

    private static Stream<JsonNode> elements(JsonNode value) {
        return value.isArray() ? value.valueStream() : Stream.of(value);
    }
}
