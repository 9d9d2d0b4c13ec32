package io.schism.api.spi.client;

import io.schism.api.system.DatabaseProvider;

/** The system that {@code --client} selects. */
public interface ClientProgramProvider extends DatabaseProvider {
    /** The setting that holds the value of {@code --client}, so that replays and campaigns pass it on. */
    String SETTING = "program";
}
