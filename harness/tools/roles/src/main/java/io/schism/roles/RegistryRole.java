package io.schism.roles;

import io.schism.roles.RoleHistory.Kind;
import io.schism.roles.RoleHistory.Report;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Every instance registers once, and reports whenever the result of its lookup changes. */
record RegistryRole<C>(Etcd.Connector<C> register, Etcd.Lookup<C> lookUp) implements Role {
    private static final long LOOKUP_INTERVAL_MILLIS = 250;

    @Override
    public String name() {
        return "registry";
    }

    @Override
    public void play(InstanceAgent self) throws Exception {
        C client = register.connect(self);
        self.report(Kind.READY, "");
        Optional<String> reported = Optional.empty();
        while (true) {
            String listed = "";
            try {
                listed = String.join(", ", RoleInstance.idsIn(List.copyOf(lookUp.lookUp(client))));
            } catch (Exception e) {
                self.failed("lookup", e);
            }
            if (!reported.equals(Optional.of(listed))) {
                reported = Optional.of(listed);
                self.report(Kind.LISTED, listed);
            }
            Thread.sleep(LOOKUP_INTERVAL_MILLIS);
        }
    }

    /** Replaces another instance, so that the target has a registration and an expiry to learn of. */
    @Override
    public void disturb(RoleRun run, String target, boolean first) {
        if (first) {
            run.instance(run.other(target)).kill().close();
        }
    }

    @Override
    public void awaitRecovery(RoleRun run) {
        run.await(history -> mismatch(history, run.names(), run.etcd().contents(), run.now()));
    }

    /** Compares the live instances with etcd, and then with each view. */
    static Optional<RoleViolation> mismatch(
            RoleHistory history, List<String> names, Collection<String> etcd, long now) {
        Set<String> registered = RoleInstance.idsIn(etcd);
        Set<String> live = new TreeSet<>();
        for (String name : names) {
            Optional<String> id = history.latest(name, Kind.STARTED).map(Report::text);
            if (id.filter(registered::contains).isEmpty()) {
                return violation(
                        "not-registered",
                        "Live instance not registered: no leased key or its value contained the ID of " + name
                                + id.map(own -> " (" + own + ")").orElse(""),
                        now,
                        name);
            }
            live.add(id.get());
        }
        Optional<Report> dead = history.reports(Kind.STARTED)
                .filter(start -> registered.contains(start.text()) && !live.contains(start.text()))
                .findFirst();
        if (dead.isPresent()) {
            return violation(
                    "stale-registration",
                    "Stale registration: etcd still listed " + dead.get().text() + ", an ended JVM of "
                            + dead.get().instance(),
                    now,
                    dead.get().instance());
        }
        String expected = String.join(", ", live);
        for (String name : names) {
            String view = history.latest(name, Kind.LISTED).map(Report::text).orElse("");
            if (!view.equals(expected)) {
                return Optional.of(new RoleViolation(
                        "stale-view",
                        "Stale view: " + name + " listed [" + view + "], but etcd had [" + expected + "]",
                        now,
                        Stream.concat(Stream.of(name), misjudged(history, RoleInstance.idsIn(List.of(view)), live))
                                .distinct()
                                .toList()));
            }
        }
        return Optional.empty();
    }

    /** Returns the instances whose start or end a view has missed. */
    private static Stream<String> misjudged(RoleHistory history, Set<String> listed, Set<String> live) {
        return history.reports(Kind.STARTED)
                .filter(start -> listed.contains(start.text()) != live.contains(start.text()))
                .map(Report::instance);
    }

    private static Optional<RoleViolation> violation(String anomaly, String message, long time, String instance) {
        return Optional.of(new RoleViolation(anomaly, message, time, List.of(instance)));
    }
}
