package io.schism.nightly.internal.execute;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.page.RunningMark;
import io.schism.results.spi.store.RunStoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Stores the page of a campaign in progress, and renews its {@link RunningMark} between the reports. Thread-safe. */
final class RunningPage implements AutoCloseable {
    private static final Duration RENEWAL = Duration.ofSeconds(30);

    /** How long a killed campaign is shown as running. It outlasts some renewals, which a busy disk may delay. */
    private static final Duration VALIDITY = Duration.ofMinutes(2);

    private final CampaignDirectory campaign;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThread.named("schism-running-page"));

    /** The page without its mark; null before the first report, and once it is closed. */
    private @Nullable String html;

    RunningPage(CampaignDirectory campaign) {
        this.campaign = campaign;
    }

    /**
     * Replaces the page. The first call starts the renewals.
     *
     * @throws RunStoreException if it cannot be written
     */
    synchronized void write(String page) {
        if (html == null) {
            var _ = timer.scheduleWithFixedDelay(
                    this::renew, RENEWAL.toSeconds(), RENEWAL.toSeconds(), TimeUnit.SECONDS);
        }
        html = page;
        campaign.write(CampaignDirectory.PAGE, marked(page));
    }

    private synchronized void renew() {
        if (html != null) {
            tryToWrite(marked(html));
        }
    }

    private static String marked(String page) {
        return RunningMark.add(page, Instant.now().plus(VALIDITY));
    }

    private void tryToWrite(String page) {
        try {
            campaign.write(CampaignDirectory.PAGE, page);
        } catch (RunStoreException fullDisk) {
            // The stored page has the same content, and its mark expires.
        }
    }

    /** Removes the mark. Idempotent. */
    @Override
    public synchronized void close() {
        timer.shutdown();
        if (html != null) {
            tryToWrite(html);
            html = null;
        }
    }
}
