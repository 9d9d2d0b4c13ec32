package io.schism.harness.system.etcd;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Finding;
import io.schism.harness.environment.docker.image.Programs;
import io.schism.harness.environment.docker.image.Recipe;
import io.schism.harness.environment.process.SearchPath;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.SystemType;
import io.schism.harness.system.TestedSystem;
import io.schism.nemesis.schedule.Parameter;
import io.schism.workloads.Workload;
import io.schism.workloads.store.StoreWorkload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** etcd, of any version from 3.4 on, as a program of this machine or in an image. */
public final class EtcdType implements SystemType {
    private static final String API_SERVER = "kube-apiserver";
    /** Before it, members do not answer {@code RequestWatchProgress} as API servers need it. */
    private static final EtcdVersion FIRST_FOR_API_SERVERS = new EtcdVersion(3, 5, "3.5.13");

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public String summary() {
        return "[etcd](https://etcd.io) 3.4 to 3.7, unchanged, as it was installed or in an image.";
    }

    @Override
    public List<Parameter<?>> settings() {
        return EtcdSettings.ALL;
    }

    @Override
    public Map<String, String> frequentSnapshots() {
        return Map.of(EtcdSettings.SNAPSHOT_THRESHOLD.name(), "500", EtcdSettings.CATCH_UP_ENTRIES.name(), "500");
    }

    /** One assertion can fail without a reason when a snapshot arrives (etcd #20426), so no member is to need one. */
    @Override
    public Map<String, String> selfChecks() {
        return Map.of(EtcdSettings.VERIFY.name(), "on", EtcdSettings.CATCH_UP_ENTRIES.name(), "1000000");
    }

    @Override
    public String notes() {
        return """
                ### Which version is tested

                - `--binary` takes a path, a name on the PATH, or a version. Without it, `etcd` on the PATH is tested.
                - A version is looked up among those in `$SCHISM_ETCD_DIR`, or else in `~/.cache/schism/etcd`, each as
                  `VERSION/etcd` with `etcdctl` and `etcdutl` beside it. `--binary 3.7` is the newest 3.7 there;
                  `--binary 3.5.28+` is the newest 3.5 that is not older than 3.5.28.
                - `.ci/fetch-etcd 3.7` builds the newest 3.7 from its Go modules and puts it there; it needs Go and a minute or two.
                - With `--env docker`, Schism builds an image of the same program, when it needs one or with `./schism images`.
                  `--image NAME` takes any image that has etcd, and needs no etcd on this machine. With neither a program nor
                  an image, the published `%s` is used if a registry answers.

                ### What differs between the versions

                | | 3.4 | 3.5 | 3.6 | 3.7 |
                | --- | --- | --- | --- | --- |
                | `--pre-vote`, unless `--set pre-vote` says otherwise | off: a node that returns costs a second outage of 1–3 s | on | on | on |
                | the fault `restore` uses | `etcdctl` | `etcdutl`, or else `etcdctl` | `etcdutl` | `etcdutl` |
                | the fault `upgrade` turns back | no | no | to 3.5 | to 3.6 |
                | the fault `corrupt-file` takes as the snapshot | `*.snap`, which holds the members | the same | the same | `db`, the data, which has no checksums: a damaged member may answer wrongly |
                | tested with | 3.4.23 | 3.5.16, 3.5.36 | 3.6.17 | 3.7.4 |

                ### With real API servers of Kubernetes

                `--workload kubernetes` sends what API servers send. With `--set api-server=PATH`, real ones do: one runs in front
                of each member, and the clients create, update, delete, list and watch service accounts there. An object's
                `resourceVersion` is etcd's revision, so the same checkers judge the answers.

                Download the program from a release of Kubernetes. It needs no root and no other part of Kubernetes:

                ```
                curl -LO https://dl.k8s.io/release/v1.37.3/bin/linux/amd64/kube-apiserver && chmod +x kube-apiserver
                ./schism test --system etcd --binary 3.7 --nodes 3 --workload kubernetes --set api-server=./kube-apiserver
                ```

                - etcd must be 3.5.13 or later, without TLS.
                - API servers run on this machine. Each needs about 300 MB, and about ten seconds to start. Its log is
                  `nodes/NODE/api-server.log` in the run's directory.
                - `--faults api-server` kills and pauses them; all other faults hit members and their links. `partition:client-node` cuts one off from
                  its member. Members that are added during a run have none.
                - API servers answer many lists from their own caches, and repeat some requests. This can hide a mistake of etcd that
                  the workload finds without them, so run both.
                - Objects with leases are not tested.
                - Tried with kube-apiserver 1.34.3, one run of 30 s each: valid under cut links, killed and paused API servers, aimed
                  faults and an upgrade from 3.6 to 3.7; invalid, as it must be, under `restore` and `restore:ahead`.
                """.formatted(EtcdRelease.PUBLISHED);
    }

    @Override
    public TestedSystem create(SystemOptions options) {
        var settings = EtcdSettings.of(options.settings());
        EtcdRelease release = EtcdRelease.of(options);
        if (!settings.get(EtcdSettings.API_SERVER).isEmpty()) {
            checkForApiServers(options.workload(), release.version());
        }
        return new EtcdSystem(release, settings, options.versionsChange());
    }

    private static void checkForApiServers(String workload, EtcdVersion version) {
        if (!Set.of("", "kubernetes").contains(workload)) {
            throw new IllegalArgumentException(
                    "--set api-server is for the workload kubernetes, not for " + workload + "; leave one of them out");
        }
        if (version.compareTo(FIRST_FOR_API_SERVERS) < 0) {
            throw new IllegalArgumentException("--set api-server needs etcd " + FIRST_FOR_API_SERVERS.text()
                    + " or later, not " + version.text() + "; name one with --binary");
        }
    }

    /** API servers wait up to three seconds for their caches, and then ask etcd. */
    @Override
    public Duration usualCallTimeout(Workload workload, Map<String, String> settings) {
        return settings.getOrDefault(EtcdSettings.API_SERVER.name(), "").isEmpty()
                ? SystemType.super.usualCallTimeout(workload, settings)
                : Duration.ofSeconds(5);
    }

    /** etcd handles requests that come together as one batch, so more clients get more done in the same processor time. */
    @Override
    public int usualProcesses(Workload workload) {
        return workload instanceof StoreWorkload ? 4 * workload.usualProcesses() : workload.usualProcesses();
    }

    @Override
    public Set<Class<?>> abilities() {
        EtcdRelease any = new EtcdRelease(EtcdRelease.PROGRAM, new EtcdVersion(3, 5, "3.5"), Optional.empty());
        return new EtcdSystem(any, EtcdSettings.of(Map.of()), false).abilities();
    }

    @Override
    public List<Finding> findings(Optional<String> program) {
        List<Finding> findings = new ArrayList<>(SystemType.super.findings(program));
        EtcdReleases releases = EtcdReleases.ofThisMachine();
        List<String> versions = releases.versions();
        findings.add(new Finding(
                "upgrades",
                !versions.isEmpty(),
                versions.isEmpty()
                        ? "no second version of etcd in " + releases.folder() + "; " + EtcdReleases.mend("3.7")
                        : "to and from etcd " + String.join(", ", versions)
                                + "; .ci/fetch-etcd 3.7 builds more (needs Go)"));
        Optional<Path> apiServer = SearchPath.find(API_SERVER);
        findings.add(new Finding(
                "api-server",
                apiServer.isPresent(),
                apiServer
                        .map(path -> path + "; --workload kubernetes --set api-server=" + API_SERVER + " tests with it")
                        .orElse("no " + API_SERVER
                                + " on the PATH; the workload kubernetes sends the same requests without it")));
        return findings;
    }

    @Override
    public List<Optional<String>> programs() {
        List<Optional<String>> programs = new ArrayList<>();
        if (EtcdReleases.installed(EtcdRelease.PROGRAM)) {
            programs.add(Optional.empty());
        }
        EtcdReleases.ofThisMachine().versions().forEach(version -> programs.add(Optional.of(version)));
        return programs;
    }

    /** The etcd on the PATH, and those that were unpacked where the image's launcher says. */
    @Override
    public Map<String, Path> forHarnessImage() {
        Map<String, Path> programs = new TreeMap<>();
        for (String program : List.of("etcd", "etcdctl", "etcdutl")) {
            SearchPath.find(program).ifPresent(path -> programs.put("/usr/bin/" + program, path));
            Path folder = EtcdReleases.ofThisMachine().folder();
            for (String version : EtcdReleases.ofThisMachine().versions()) {
                Path path = folder.resolve(version).resolve(program);
                if (Files.isExecutable(path)) {
                    programs.put("/opt/etcd/" + version + "/" + program, path);
                }
            }
        }
        return programs;
    }

    /** Without programs: the etcd on the PATH, which may be missing because nobody asked for it, and all that were unpacked. */
    @Override
    public List<Recipe> images(List<String> programs, Consumer<String> narrator) {
        EtcdReleases releases = EtcdReleases.ofThisMachine();
        List<Recipe> recipes = new ArrayList<>();
        if (programs.isEmpty()) {
            try {
                recipes.add(recipe(EtcdRelease.PROGRAM));
            } catch (EnvironmentException e) {
                narrator.accept("no image of the etcd on the PATH: " + e.getMessage());
            }
        }
        for (String program : programs.isEmpty() ? releases.versions() : programs) {
            recipes.add(recipe(releases.program(program)));
        }
        return recipes;
    }

    /** The image of this program and the tools beside it. */
    static Recipe recipe(String program) {
        Path etcd = program.contains("/") ? Path.of(program) : Programs.need(program, "etcd-server");
        List<Path> programs = new ArrayList<>(List.of(etcd));
        Stream.of("etcdctl", "etcdutl")
                .map(etcd::resolveSibling)
                .filter(Files::isExecutable)
                .forEach(programs::add);
        return Recipe.ofPrograms("etcd", EtcdVersion.of(etcd.toString()).text(), programs);
    }
}
