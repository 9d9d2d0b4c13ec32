package io.schism.etcd.internal.external;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.workloads.Workload;
import io.schism.workloads.spi.catalog.Workloads;
import org.junit.jupiter.api.Test;

class ExternalEtcdTest {
    @Test
    void offersOnlyWorkloadsThatExist() {
        assertThat(Workloads.all()).map(Workload::name).containsAll(ExternalEtcd.WORKLOADS);
    }
}
