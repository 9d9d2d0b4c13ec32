/** The {@code --set} settings of etcd, and the flags that they become in each version. */
@NullMarked
package io.schism.etcd.spi.settings;

import org.jspecify.annotations.NullMarked;
