package httpapi_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http/httptest"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service/servicetest"
	"github.com/futago/futago/internal/test/browsertest"
)

// stillCluster has a virtual service and a guest whose counters stand still.
type stillCluster struct {
	*fake

	services []lb.Service
}

func (c *stillCluster) VirtualServices(context.Context, string) ([]lb.Service, error) {
	return c.services, nil
}

func (*stillCluster) GuestStatus(context.Context, string) ([]guest.Status, error) {
	return []guest.Status{{Guest: "vm", State: "running", Host: "a", Channel: "vsock", Records: 5120, Lost: 17}}, nil
}

func newStillCluster(t *testing.T) *stillCluster {
	t.Helper()
	c := &stillCluster{fake: newFake()}
	c.users["mai"] = futago.User{Name: "mai", Role: futago.RoleAdmin, PasswordHash: passwordHash}
	c.switches = tookOver()
	for _, err := range []error{
		json.Unmarshal([]byte(`{"cluster_version":3,"advice":["x","y"],"third_vote":{"term":6,"read_at":"2020-01-02T03:04:05.678Z"},
			"maintenance":[{"member":"b","until":"2099-01-01T00:00:00Z"}],"members":[{},{"applied":41200,"lag":34,"clock_offset":"-2.5ms",
			"local":{"free_bytes":987654321,"spool":{"depth":55,"overflowed":21,"oldest_at":"2020-02-03T04:05:06Z"},"receivers":[{"refused":8,"unparsed":9}]}}]}`), &c.status),
		json.Unmarshal([]byte(`[{"fault":{"part":"host","member":"a"},"writes":{"about":"1.2s"},"address":{"about":"2.4s"}},
			{"fault":{"part":"link"},"writes":{"about":"350ms"}}]`), &c.forecast.Outcomes),
		json.Unmarshal([]byte(`[{"name":"web","state":{"wanted":true,"host":"a","since":"2020-03-01T00:00:01Z","failed":[{"host":"b","at":"2020-03-02T00:00:02Z","why":"it could not be started"}]},
			"on":[{"host":"a","phase":"running","resources":[{"name":"http","phase":"running","since":"2020-03-03T00:00:03Z"}],"monitors":[{"name":"page","state":"ok","since":"2020-03-04T00:00:04Z"}]}]}]`), &c.groups.list),
		json.Unmarshal([]byte(`[{"name":"web/http","selector":"tcp 192.0.2.20:80","scheduler":"wlc","director":"a","persistence_timeout":"5m","rate":{"connections":61},"servers":[
			{"address":"192.0.2.11:80","state":"healthy","in_table":true,"weight":3,"active_connections":1204,"inactive_connections":77,"rate":{"connections":58,"bytes_in":91000,"bytes_out":7300000}},
			{"address":"192.0.2.12:80","state":"drained","active_connections":5,"drain":{"by":"mai","at":"2020-04-01T00:00:00Z"}}]}]`), &c.services),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// TestConsoleClusterNumbers compares the pages whose values a real cluster measures again for each request.
func TestConsoleClusterNumbers(t *testing.T) {
	b, still := browsertest.New(t), newStillCluster(t)
	api, err := httpapi.New(httpapi.Options{
		Services: servicetest.Of(still),
		Gatherer: prometheus.NewRegistry(), Version: "test", Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewUnstartedServer(api.Handler())
	s.EnableHTTP2 = true
	s.StartTLS()
	defer func() {
		_ = api.Close()
		s.CloseClientConnections()
		s.Close()
	}()
	b.Open(s.URL + "/cluster")
	b.Fill("[name=name]", "mai")
	b.Fill("[name=password]", testPassword)
	b.Click(".sign-in button", "")
	b.See(".who", "mai")
	for name, path := range map[string]string{"cluster": "/cluster", "groups": "/groups", "group": "/groups/managers", "lb": "/lb", "guests": "/guests"} {
		b.Open(s.URL + path)
		b.CompareNumbers()
		b.Inspect("numbers-" + name)
	}
}
