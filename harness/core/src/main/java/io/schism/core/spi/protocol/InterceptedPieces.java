package io.schism.core.spi.protocol;

import io.schism.api.spi.tap.Tappable.Piece;
import io.schism.nemesis.control.MessageControl.Fate;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The pieces of one direction of a connection that await their fate. Hands them back in an order that keeps the stream
 * decodable: only separable pieces overtake each other or vanish. Any other piece waits for all before it, blocks all
 * behind it, and resets the connection if it is dropped. Thread-safe.
 */
final class InterceptedPieces {
    private final Set<Pending> pending = new LinkedHashSet<>();

    /** A piece that has not been handed back. */
    final class Pending {
        private final Piece piece;
        private boolean separable;
        private Runnable beforeForwarding = () -> {};
        private @Nullable Fate fate;

        private Pending(Piece piece) {
            this.piece = piece;
        }

        /** Records what decoding has shown, and what to do just before the piece is forwarded. */
        void decoded(boolean isSeparable, Runnable onForward) {
            synchronized (InterceptedPieces.this) {
                separable = isSeparable;
                beforeForwarding = onForward;
            }
        }

        /** Sets the fate, and hands back every piece that no longer has to wait. */
        void settle(Fate decided) {
            synchronized (InterceptedPieces.this) {
                fate = decided;
                advance();
            }
        }

        private void handBack() {
            if (fate == Fate.DELIVER) {
                beforeForwarding.run();
                piece.forward();
            } else if (separable) {
                piece.discard();
            } else {
                piece.resetConnection();
            }
        }
    }

    /** Adds the next piece that the sender sent. */
    synchronized Pending add(Piece piece) {
        Pending added = new Pending(piece);
        pending.add(added);
        return added;
    }

    private void advance() {
        boolean first = true;
        for (Iterator<Pending> pieces = pending.iterator(); pieces.hasNext(); ) {
            Pending next = pieces.next();
            if (next.fate != null && (first || next.separable)) {
                pieces.remove();
                next.handBack();
            } else if (next.separable) {
                first = false;
            } else {
                return;
            }
        }
    }
}
