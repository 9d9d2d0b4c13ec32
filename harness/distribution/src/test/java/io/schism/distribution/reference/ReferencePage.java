package io.schism.distribution.reference;

import java.util.function.Supplier;

/** A page of {@code docs/reference}, which {@code scripts/generate-docs} generates from the code. */
public enum ReferencePage {
    /** The workloads and the guarantees that they check. */
    WORKLOADS("workloads.md", WorkloadPage::text),
    /** The known bugs that {@code ./schism replay} reproduces. */
    BUGS("bugs.md", BugPage::text),
    /** The built-in systems and their settings. */
    SYSTEMS("systems.md", SystemPage::text),
    /** The faults, and how they are selected and planned. */
    FAULTS("faults.md", FaultPage::text),
    /** The supported versions of the libraries that users provide. */
    SUPPORTED_VERSIONS("supported-versions.md", SupportedVersionsPage::text),
    /** The limits on what Schism reads. */
    INPUT_LIMITS("input-limits.md", InputLimitPage::text),
    /** A comparison of simulated and measured election times, and the partitions that a simulated cluster survives. */
    ELECTIONS("elections.md", ElectionPage::text);

    /** The header of every generated page. */
    public static final String HEADER = "<!-- Written by scripts/generate-docs; do not edit. -->\n\n";

    private final String file;

    @SuppressWarnings("ImmutableEnumChecker") // the suppliers are stateless
    private final Supplier<String> text;

    ReferencePage(String file, Supplier<String> text) {
        this.file = file;
        this.text = text;
    }

    /** Returns the file name in {@code docs/reference}. */
    public String file() {
        return file;
    }

    /** Returns the page as Markdown. */
    public String text() {
        return HEADER + text.get();
    }
}
