package checks

import (
	"testing"

	"github.com/futago/futago/internal/monitoring"
)

func TestRedisWithoutItsReplicas(t *testing.T) {
	for info, want := range map[string]monitoring.Outcome{
		"min_slaves_good_slaves:0":                               monitoring.Failed,
		"min_slaves_good_slaves:1":                               "",
		"min_slaves_good_slaves:1\nerrorstat_NOREPLICAS:count=1": "",
		"min_slaves_good_slaves:1\nerrorstat_NOREPLICAS:count=2": monitoring.Failed,
	} {
		r := parseRedisInfo("used_memory:1\n"+info).result("db", monitoring.Item{}, redisState{redisNoReplicas: "count=1"})
		if last := r[len(r)-1]; last.Key != monitoring.RedisWritesKey || last.Outcome != want {
			t.Errorf("%q: got %+v", info, last)
		}
	}
}

func TestRedisCluster(t *testing.T) {
	for info, want := range map[string]monitoring.Outcome{
		"cluster_state:ok\ncluster_slots_assigned:16384\ncluster_slots_fail:0":   "",
		"cluster_state:fail\ncluster_slots_assigned:16383\ncluster_slots_fail:0": monitoring.Failed,
		"cluster_state:ok\ncluster_slots_assigned:16384\ncluster_slots_fail:5":   monitoring.Failed,
		"": monitoring.NoData,
	} {
		r := parseRedisInfo("used_memory:1\ncluster_enabled:1\n"+info).result("db", monitoring.Item{}, nil)
		if last := r[len(r)-1]; last.Key != monitoring.RedisClusterKey || last.Outcome != want {
			t.Errorf("%q: got %+v", info, last)
		}
	}
}
