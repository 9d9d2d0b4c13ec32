package io.schism.kraft.internal.client;

import io.schism.api.spi.client.UserWorkload;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Session;
import io.schism.workloads.spi.DerivedWorkload;
import java.util.List;

/** The {@code set} workload, described as {@link SubscriptionSets} performs it. */
public record SubscriptionWorkload(SessionWorkload original) implements DerivedWorkload, UserWorkload {
    @Override
    public String name() {
        return original.name();
    }

    @Override
    public Description description() {
        return new Description(
                "create client metrics subscriptions at the active controller, and describe them at every controller",
                "no acknowledged change is lost, and every controller eventually has it",
                "Each subscription is one element of a set, and matches no client. The final phase reads every set from"
                        + " every controller",
                "acknowledged changes that are lost, and controllers that never catch up",
                "stale reads, which Kafka allows and the verdict only counts",
                "deletes, and requests about topics, brokers, ACLs or voters");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return original.requiredCapabilities();
    }

    @Override
    public Client client(Session session) {
        return original.client(session);
    }
}
