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
