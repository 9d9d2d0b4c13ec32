package io.schism.harness.environment.ssh;

import io.schism.harness.environment.CpuLimits;
import io.schism.harness.environment.local.cgroup.ControlGroups;
import io.schism.harness.environment.local.cgroup.Kernel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.FreezeControl;
import io.schism.nemesis.target.MemoryControl;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.Function;

/** Manages each node's cgroups on its host. They are created only for runs that need them. Thread-safe. */
final class SshGroups {
    private final Map<Node, SshMachine> machines = new TreeMap<>();
    private final Map<Node, ControlGroups> groups = new TreeMap<>();

    /** Does not create any cgroups yet; see {@link #make}. */
    SshGroups(List<SshMachine> all, String run) {
        for (SshMachine machine : all) {
            machines.put(machine.node(), machine);
            groups.put(machine.node(), ControlGroups.of(new Remote(machine), "schism-" + run + "-" + machine.node()));
        }
    }

    private ControlGroups of(Node node) {
        return Objects.requireNonNull(groups.get(node), node.name());
    }

    private SshMachine machine(Node node) {
        return Objects.requireNonNull(machines.get(node), node.name());
    }

    /** Creates the cgroups on one host, and registers them with its reaper for removal. */
    void make(SshMachine machine) {
        ControlGroups hostGroups = of(machine.node());
        machine.run(words("write_lines", "groups", hostGroups.places()));
        hostGroups.make();
    }

    boolean frozen(Node node) {
        return of(node).frozen(node);
    }

    /** Thaws a node. With cgroup v1, a frozen process cannot even be killed. */
    void thaw(Node node) {
        of(node).thaw(node);
    }

    /** Records the cgroups that the node's process must join on startup. Called before each start. */
    void ready(Node node) {
        try {
            List<Path> joins = of(node).readyFor(node);
            if (!joins.isEmpty()) {
                machine(node).run(words("write_lines", "joins", joins));
            }
        } catch (IOException e) {
            throw new FaultException("cannot prepare the cgroups of " + node + ": " + e.getMessage(), e);
        }
    }

    private static Object[] words(String function, String file, List<Path> paths) {
        List<Object> words = new ArrayList<>(List.of(function, file));
        words.addAll(paths);
        return words.toArray();
    }

    /** Returns the reason from the first host that fails the check, prefixed with the host's name. */
    private Optional<String> refusal(Function<ControlGroups, Optional<String>> question) {
        return machines.entrySet().stream()
                .flatMap(each ->
                        question
                                .apply(of(each.getKey()))
                                .map(why -> each.getValue().host() + ": " + why)
                                .stream())
                .findFirst();
    }

    FreezeControl freezer() {
        return new FreezeControl() {
            private FreezeControl on(Node node) {
                return freezing(of(node));
            }

            @Override
            public Optional<String> refusal() {
                return SshGroups.this.refusal(hostGroups -> freezing(hostGroups).refusal());
            }

            @Override
            public void freeze(Node node) {
                on(node).freeze(node);
            }

            @Override
            public void thaw(Node node) {
                on(node).thaw(node);
            }

            @Override
            public boolean frozen(Node node) {
                return on(node).frozen(node);
            }
        };
    }

    /**
     * Returns a freezer that holds the host's lock, so that no other thread signals or starts the node during a freeze
     * or thaw.
     */
    private FreezeControl freezing(ControlGroups hostGroups) {
        return hostGroups.freezer((node, work) -> {
            synchronized (machine(node)) {
                work.run();
            }
        });
    }

    MemoryControl memory() {
        return new MemoryControl() {
            @Override
            public Optional<String> refusal() {
                return SshGroups.this.refusal(hostGroups -> hostGroups.memory().refusal());
            }

            @Override
            public Squeezed squeeze(Node node) {
                return of(node).memory().squeeze(node);
            }
        };
    }

    CpuLimits.Throttle quotas() {
        return new CpuLimits.Throttle() {
            @Override
            public Optional<String> refusal() {
                return SshGroups.this.refusal(hostGroups -> hostGroups.quotas().refusal());
            }

            @Override
            public void hold(Node node, OptionalDouble cores) {
                of(node).quotas().hold(node, cores);
            }

            @Override
            public long throttled(Node node) {
                return of(node).quotas().throttled(node);
            }
        };
    }

    /** Accesses the cgroup file system of a host through its shell. */
    private record Remote(SshMachine machine) implements Kernel {
        private String run(Object... words) throws IOException {
            try {
                return machine.run(words);
            } catch (FaultException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        private boolean tested(String test, Path path) {
            try {
                run("test", test, path);
                return true;
            } catch (IOException no) {
                return false;
            }
        }

        @Override
        public boolean there(Path path) {
            return tested("-e", path);
        }

        @Override
        public boolean writable(Path path) {
            return tested("-w", path);
        }

        @Override
        public String read(Path file) throws IOException {
            return run("cat", file);
        }

        @Override
        public void write(Path file, String text) throws IOException {
            run("write_file", file, text);
        }

        @Override
        public void make(Path group) throws IOException {
            run("mkdir", "-p", group);
        }

        @Override
        public void remove(Path group) throws IOException {
            if (there(group)) {
                run("rmdir", group);
            }
        }

        @Override
        public List<Path> under(Path group) throws IOException {
            return run("child_groups", group).lines().map(Path::of).toList();
        }

        /** Does nothing if the process has already exited. */
        @Override
        public void kill(long pid) {
            try {
                run("kill", "-KILL", pid);
            } catch (IOException gone) {
                return;
            }
        }
    }
}
