package io.schism.distribution.linkage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.InputException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.workloads.MismatchedJars;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Loads plug-ins with mismatched jars. */
class PluginLinkageTest {
    private static final String CLUSTER = " implements io.schism.api.cluster.Cluster {"
            + " public void start() {} public io.schism.api.cluster.ClusterClient client() { return null; } ";

    @TempDir
    Path directory;

    static Stream<Arguments> plugins() {
        return Stream.of(
                Arguments.of("class Store" + CLUSTER + "Store() { Calls.method(); } }", MismatchedJars.MISSING_METHOD),
                Arguments.of(
                        "class Store" + CLUSTER + "static { Calls.initializer(); } }",
                        MismatchedJars.FAILED_INITIALIZER),
                Arguments.of(
                        "class Store extends lib.Extra" + CLUSTER + "}",
                        "app.Store in app.jar needs lib.Extra, which no jar on the class path has"),
                Arguments.of(
                        "class Tests { static io.schism.api.application.Application<?> field; static { Calls.type(); } }",
                        MismatchedJars.MISSING_CLASS));
    }

    @ParameterizedTest
    @MethodSource("plugins")
    void rejectsAClassThatCannotBeLinked(String source, String expected) throws IOException {
        Path plugin = MismatchedJars.in(directory, "package app; " + source).app();

        assertThatThrownBy(() -> Plugins.withUsers(plugin.toString()))
                .isInstanceOf(InputException.class)
                .hasMessageContaining(expected);
    }

    /** The plug-in's class uses a field of Schism's Ratis, whose type comes from Schism's SLF4J. */
    @Test
    void namesBothCopiesOfALibraryThatItSharesWithSchism() throws IOException {
        MismatchedJars.compile(
                directory.resolve("lib/own-slf4j.jar"),
                List.of(),
                "package org.slf4j; public interface Logger { void debug(String message); }");
        Path plugin = MismatchedJars.in(
                        directory,
                        "package app; class Store" + CLUSTER
                                + "Store() { org.apache.ratis.server.RaftServer.LOG.debug(\"\"); } }")
                .app();

        assertThatThrownBy(() -> Plugins.withUsers(plugin.toString()))
                .isInstanceOf(InputException.class)
                .hasMessageContaining(
                        "app.Store in app.jar gets two copies of org.slf4j.Logger in own-slf4j.jar (also in slf4j-api-");
    }

    @Test
    void rejectsAListedServiceThatCannotBeLinked() throws IOException {
        Path plugin = MismatchedJars.in(directory, """
                package app;
                public class Fault implements io.schism.nemesis.catalog.FaultProvider {
                    public Fault() { Calls.method(); }
                    public java.util.List<io.schism.nemesis.family.FaultFamily> families() { return null; }
                }
                """).app();
        Path services = Files.createDirectories(directory.resolve("resources/META-INF/services"));
        Files.writeString(services.resolve("io.schism.nemesis.catalog.FaultProvider"), "app.Fault");

        assertThatThrownBy(() -> Plugins.withUsers(plugin + File.pathSeparator + directory.resolve("resources")))
                .isInstanceOf(InputException.class)
                .hasMessageEndingWith(MismatchedJars.MISSING_METHOD);
    }
}
