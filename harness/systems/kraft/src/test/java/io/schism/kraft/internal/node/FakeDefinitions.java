package io.schism.kraft.internal.node;

import java.util.Optional;
import java.util.Set;

/** A few properties of a release, in which {@code *.ms} takes a number. */
public final class FakeDefinitions implements PropertyDefinitions {
    /** A release with Kafka's own classes, and those of one plug-in. */
    public static final KnownProperties RELEASE = new KnownProperties(
            "4.2.0",
            new FakeDefinitions(),
            name -> name.startsWith("org.apache.kafka.") || name.startsWith("present."));

    @Override
    public Set<String> names() {
        return Set.of(
                "controller.quorum.fetch.timeout.ms",
                "controller.quorum.append.linger.ms",
                "authorizer.class.name",
                "metric.reporters",
                "group.consumer.assignors",
                "create.topic.policy.class.name",
                "num.recovery.threads.per.data.dir",
                "max.connections",
                "max.connections.per.ip",
                "max.connections.per.ip.overrides",
                "sasl.jaas.config",
                "vault.phrase");
    }

    @Override
    public boolean isPassword(String name) {
        return name.equals("vault.phrase");
    }

    @Override
    public Optional<String> invalidReason(String name, String value) {
        return Optional.of("no number for " + name)
                .filter(_ -> names().contains(name) && name.endsWith(".ms") && !value.matches("\\d+"));
    }
}
