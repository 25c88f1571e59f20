package io.capstan.gatewaysim;

import io.capstan.gatewaysim.cql.CqlPlan;
import io.capstan.gatewaysim.dynamo.DynamoPlan;
import io.capstan.gatewaysim.etcd.EtcdPlan;
import io.capstan.gatewaysim.kafka.KafkaPlan;
import io.capstan.gatewaysim.redis.RedisPlan;
import io.capstan.gatewaysim.zookeeper.ZooKeeperPlan;
import io.capstan.sim.swarm.WorkloadPlan;
import java.util.Optional;

/// Finds the workloads of the gateways by their names.
public final class GatewayWorkloads {
    private GatewayWorkloads() {}

    public static Optional<WorkloadPlan> named(String workload) {
        if (workload.equals(DynamoPlan.NAME)) return Optional.of(new DynamoPlan());
        if (workload.equals(EtcdPlan.NAME)) return Optional.of(new EtcdPlan());
        if (workload.equals(CqlPlan.NAME)) return Optional.of(new CqlPlan());
        if (workload.equals(RedisPlan.NAME)) return Optional.of(new RedisPlan());
        if (workload.equals(ZooKeeperPlan.NAME)) return Optional.of(new ZooKeeperPlan());
        if (workload.equals(KafkaPlan.NAME)) return Optional.of(new KafkaPlan());
        return Optional.empty();
    }
}
