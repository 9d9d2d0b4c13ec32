package io.schism.api.spi.client;

/** Implemented by the class loader of {@code --plugin}. */
public interface PluginClassPath {
    /** Returns the plug-in's code and libraries, without Schism, in the format of {@code java.class.path}. */
    String path();
}
