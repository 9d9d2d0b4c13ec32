package io.schism.core.spi.configuration;

/** What starts the members of a cluster, and keeps their logs. */
public enum Platform {
    COMPOSE,
    DOCKER,
    KUBERNETES,
    SYSTEMD
}
