package io.schism.docker.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.json.Json;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * Where a container engine listens.
 *
 * <p>docker-java reads contexts too, but takes the default engine if one is missing or unreadable, and sends a context's
 * certificate to {@code DOCKER_HOST}.
 *
 * @param certificates the directory of the TLS files, if the engine uses TLS
 * @param source what names the engine, such as {@code DOCKER_HOST}
 */
record EngineAddress(URI host, Optional<Path> certificates, String source) {
    static final String HOST = "DOCKER_HOST";
    static final String TLS_VERIFY = "DOCKER_TLS_VERIFY";
    static final String CERT_PATH = "DOCKER_CERT_PATH";

    static final EngineAddress DEFAULT =
            new EngineAddress(URI.create("unix:///var/run/docker.sock"), Optional.empty(), "the default socket");

    private static final String CONTEXT = "DOCKER_CONTEXT";
    private static final String TLS = "DOCKER_TLS";
    private static final List<String> TLS_FILES = List.of("ca.pem", "cert.pem", "key.pem");

    /**
     * Returns the engine that {@code docker} would use with the given environment variables: that of {@code
     * DOCKER_HOST}, or else of {@code DOCKER_CONTEXT}, or else of the current context. Empty if none names an engine.
     *
     * @throws EnvironmentException if the context or the address is unusable
     */
    static Optional<EngineAddress> named(Map<String, String> variables) {
        Path config = variable(variables, "DOCKER_CONFIG")
                .map(Path::of)
                .orElseGet(
                        () -> Path.of(variable(variables, "HOME").orElse(System.getProperty("user.home")), ".docker"));
        Optional<Path> certificates = variable(variables, TLS_VERIFY)
                .or(() -> variable(variables, TLS))
                .map(any -> variable(variables, CERT_PATH).map(Path::of).orElse(config));
        Optional<String> host = variable(variables, HOST);
        if (host.isPresent()) {
            return Optional.of(parse(host.get(), certificates, HOST));
        }
        return variable(variables, CONTEXT)
                .or(() -> read(config.resolve("config.json"))
                        .map(file -> file.path("currentContext").asString("")))
                .filter(name -> !name.isEmpty() && !name.equals("default"))
                .map(name -> ofContext(config.resolve("contexts"), name));
    }

    private static Optional<String> variable(Map<String, String> variables, String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isEmpty());
    }

    private static EngineAddress ofContext(Path contexts, String name) {
        String source = "Docker context " + name;
        String id = Sha256.ofBytes(name.getBytes(StandardCharsets.UTF_8));
        JsonNode endpoint = read(contexts.resolve(Path.of("meta", id, "meta.json")))
                .orElseThrow(() -> new EnvironmentException(
                        source + " does not exist in " + contexts + "; choose one that docker context ls shows"))
                .at("/Endpoints/docker");
        Path tls = contexts.resolve(Path.of("tls", id, "docker"));
        boolean usesTls = Files.exists(tls) || endpoint.path("SkipTLSVerify").asBoolean(false);
        return parse(endpoint.path("Host").asString(""), usesTls ? Optional.of(tls) : Optional.empty(), source);
    }

    private static Optional<JsonNode> read(Path file) {
        try {
            return Files.exists(file) ? Optional.of(Json.plainMapper().readTree(file.toFile())) : Optional.empty();
        } catch (JacksonException e) {
            throw new EnvironmentException(
                    "cannot read " + file + ", which may name the container engine; repair it, or set " + HOST, e);
        }
    }

    private static EngineAddress parse(String address, Optional<Path> certificates, String source) {
        String named = source + " (" + address + ")";
        String malformed = named + " is not a valid address; use unix:///PATH or tcp://HOST:PORT";
        try {
            URI host = new URI(address.contains("://") ? address : "tcp://" + address);
            String scheme = String.valueOf(host.getScheme());
            if (scheme.equals("ssh")) {
                throw new EnvironmentException(
                        named + " uses SSH; forward the engine's socket with ssh -L, and use unix:///PATH");
            }
            if (scheme.matches("unix|npipe") && host.getAuthority() == null) {
                return new EngineAddress(host, Optional.empty(), source);
            }
            if (!scheme.equals("tcp") || host.getHost() == null) {
                throw new EnvironmentException(malformed);
            }
            certificates.ifPresent(directory -> requireTlsFiles(directory, named));
            int port = host.getPort() < 0 ? 2375 : host.getPort();
            return new EngineAddress(
                    new URI(scheme, null, host.getHost(), port, host.getPath(), null, null),
                    certificates.map(Path::toAbsolutePath),
                    source);
        } catch (URISyntaxException e) {
            throw new EnvironmentException(malformed, e);
        }
    }

    /** Without one of the files, docker-java would connect in plain text. */
    private static void requireTlsFiles(Path directory, String named) {
        if (!TLS_FILES.stream().map(directory::resolve).allMatch(Files::isReadable)) {
            throw new EnvironmentException(
                    named + " uses TLS; put " + String.join(", ", TLS_FILES) + " into " + directory);
        }
    }

    /** Changes the environment variables of a Docker command, so that it uses this engine. */
    void selectIn(Map<String, String> variables) {
        variables.keySet().removeAll(List.of(CONTEXT, TLS, TLS_VERIFY, CERT_PATH));
        variables.put(HOST, host.toString());
        certificates.ifPresent(directory -> variables.putAll(Map.of(TLS_VERIFY, "1", CERT_PATH, directory.toString())));
    }

    /** Returns why this user cannot open the engine's socket, with a hint. Empty if they can, or if it has none. */
    Optional<String> socketProblem(Predicate<Path> mayOpen) {
        if (!"unix".equals(host.getScheme())) {
            return Optional.empty();
        }
        Path socket = Path.of(host.getPath());
        if (Files.notExists(socket)) {
            return Optional.of("no container engine is at " + this + "; start one (Debian: apt-get install docker.io),"
                    + " or name another with docker context use or " + HOST);
        }
        return mayOpen.test(socket)
                ? Optional.empty()
                : Optional.of("user " + System.getProperty("user.name") + " may not open " + this
                        + "; join the socket's group (usually docker, which is equivalent to root) and log in again,"
                        + " or use a rootless engine");
    }

    @Override
    public String toString() {
        return host + " (" + source + ")";
    }
}
