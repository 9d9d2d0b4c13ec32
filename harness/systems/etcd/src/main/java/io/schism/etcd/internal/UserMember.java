package io.schism.etcd.internal;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.spi.system.ClusterIdentity;
import io.schism.etcd.internal.security.UserAccess;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.MemberListRequest;
import shaded.schism.io.etcd.jetcd.api.MemberListResponse;
import shaded.schism.io.etcd.jetcd.api.ResponseHeader;

/** Reads the configuration of a member that the user has defined, from its container, its API and its log. */
final class UserMember {
    private static final Pattern PEER_URL = Pattern.compile("https?://.+:(\\d{1,5})/?");

    /** The first form is zap's, the second that of capnslog in 3.4. */
    private static final Pattern ELECTION_TIMEOUT =
            Pattern.compile("\"election-timeout\":\"([\\d.]+)(m?s)\"|: election = (\\d+)ms");

    private UserMember() {}

    /** Implements {@link ClusterIdentity#identify}. */
    static Optional<ClusterIdentity.Member> identify(UserAccess access, InetSocketAddress address, Duration timeout) {
        try (PinnedChannel channel = enter(access, address, timeout)) {
            MemberListResponse list =
                    channel.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
            // A proxy answers MemberList itself, but forwards Status.
            ResponseHeader header =
                    access.showsStatus() ? EtcdMembers.status(channel).getHeader() : list.getHeader();
            List<Member> members = list.getMembersList();
            return Optional.of(new ClusterIdentity.Member(
                    Long.toHexString(header.getClusterId()),
                    Long.toHexString(header.getMemberId()),
                    (int) members.stream()
                            .filter(member -> !member.getIsLearner())
                            .count(),
                    members.stream()
                            .filter(member -> member.getID() == header.getMemberId())
                            .flatMap(member -> member.getPeerURLsList().stream())
                            .map(PEER_URL::matcher)
                            .filter(Matcher::matches)
                            .map(url -> Integer.valueOf(url.group(1)))
                            .collect(Collectors.toSet()),
                    access.prefix()
                            .map(prefix -> Map.of(EtcdSettings.PREFIX.name(), prefix))
                            .orElse(Map.of())));
        } catch (StoreException notReady) {
            return Optional.empty();
        }
    }

    private static PinnedChannel enter(UserAccess access, InetSocketAddress address, Duration timeout) {
        access.enter(address);
        return access.open(address, timeout);
    }

    /** Returns empty if a script or a file may name the directory. */
    static Optional<String> dataDirectory(LaunchSpec member) {
        if (setting(member, "config-file").isPresent()) {
            return Optional.empty();
        }
        boolean startsEtcd = member.command().stream().limit(1).anyMatch(program -> program.matches("(.*/)?etcd"));
        return setting(member, "data-dir")
                .or(() -> startsEtcd
                        ? Optional.of(setting(member, "name").orElse("default") + ".etcd")
                        : Optional.empty())
                .filter(path -> !path.contains("$"));
    }

    /** Returns the value of a flag, which may be part of a shell command, or of its environment variable. */
    private static Optional<String> setting(LaunchSpec member, String flag) {
        String variable = "ETCD_" + flag.toUpperCase(Locale.ROOT).replace('-', '_');
        return Pattern.compile("\\s--?" + flag + "(?:=|\\s+)[\"']?([^\\s\"';]+)")
                .matcher(String.join(" ", member.command()))
                .results()
                .map(match -> match.group(1))
                .reduce((earlier, later) -> later)
                .or(() -> Optional.ofNullable(member.environment().get(variable)));
    }

    /** Returns the election timeout that a member logs when it starts. */
    static Optional<Duration> electionTimeout(String logLine) {
        Matcher match = ELECTION_TIMEOUT.matcher(logLine);
        if (!match.find()) {
            return Optional.empty();
        }
        double millis = match.group(3) != null
                ? Double.parseDouble(match.group(3))
                : Double.parseDouble(match.group(1)) * ("s".equals(match.group(2)) ? 1000 : 1);
        return Optional.of(Duration.ofMillis(Math.round(millis)));
    }

    /** Returns the first election timeout in a log, or empty if there is none yet. */
    static Optional<Duration> electionTimeout(Path log) {
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.flatMap(line -> electionTimeout(line).stream()).findFirst();
        } catch (IOException | UncheckedIOException unreadable) {
            return Optional.empty();
        }
    }
}
