package discovery

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestOffers(t *testing.T) {
	own, err := yamljson.Read[templates.Template]([]byte("{name: cache, discover: [port-11211], monitors: [{name: c, tcp: {port: 11211}}]}"))
	if err != nil {
		t.Fatal(err)
	}
	db := futago.Node{ID: "db1", Platform: futago.PlatformLinux}
	site := templates.Site{Index: node.Of(futago.Repository{Nodes: []futago.Node{db}}), Monitors: []monitoring.Monitor{
		{Name: "by-hand", On: "db1", TCP: &monitoring.TCP{Port: 22}},
	}}
	found := monitoring.Found{Dismissed: []string{"mysql-replication"}, Services: []monitoring.FoundService{
		{Program: "podman", Runtime: true, Sockets: []string{"/run/podman/podman.sock"}},
		{Program: "memcached", Ports: []uint16{11211}},
		{Program: "mysqld", Unit: "mysql.service", Ports: []uint16{3306, 33060}, Sockets: []string{"/run/mysqld.sock", "/run/mysqlx.sock"}},
		{Program: "nginx", Ports: []uint16{443}},
		{Program: "postgres", Ports: []uint16{5433}},
		{Program: "postgres", Ports: []uint16{5434}},
		{Program: "sshd", Ports: []uint16{22}},
		{Program: "valkey-server", Ports: []uint16{6379}},
		{Program: "dbus-daemon", Sockets: []string{"/run/dbus"}},
	}}
	list := func() string {
		var lines []string
		for _, s := range OffersOf(templates.All(own), site, &db, found).Services {
			lines = append(lines, fmt.Sprint(s.Program, s.Monitors))
			for _, o := range s.Offers {
				lines = append(lines, fmt.Sprint("  ", o.Template, " ", o.State, " ", o.Values))
			}
		}
		return strings.Join(lines, "\n")
	}
	const want = `podman[]
  containers offered map[socket:/run/podman/podman.sock]
memcached[]
  cache offered map[via:_agent]
mysqld[]
  mysql offered map[socket:/run/mysqld.sock unit:mysql.service via:_agent]
  mysql-replication dismissed map[socket:/run/mysqld.sock unit:mysql.service via:_agent]
nginx[]
  nginx offered map[insecure:true page:https://{{node.address}}/ via:_agent]
postgres[]
  postgresql offered map[port:5433 via:_agent]
postgres[]
  postgresql offered map[port:5434 via:_agent]
sshd[by-hand]
  ssh monitored map[via:_agent]
valkey-server[]
  redis offered map[via:_agent]`
	if got := list(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	found.DeniesRelay = true
	if got := list(); strings.Count(got, "offered") != 1 {
		t.Errorf("a host that forbids network checks is offered\n%s", got)
	}
}

// A host has two Redis servers, and lists the second one first.
func TestEachServiceHasItsOwnOffer(t *testing.T) {
	db := futago.Node{ID: "db3", Platform: futago.PlatformLinux}
	found := monitoring.Found{Services: []monitoring.FoundService{
		{Program: "redis-server", Ports: []uint16{6378}}, {Program: "redis-server", Ports: []uint16{6379}, Sockets: []string{"/run/redis.sock"}},
	}}
	const first, named = "{name: a, on: db3, from: {template: redis, member: m}, ", "{name: b, on: db3, from: {template: redis, member: m, use: small}, "
	for monitors, want := range map[string]string{
		"":                             "6378=offered =offered",
		first + "redis: {}}":           "6378=offered =monitored",
		first + "redis: {port: 6378}}": "=monitored 6379=offered",
		first + "redis: {port: 7000}}": "6378=offered 6379=offered",
		named + "redis: {port: 6378}}": "small=monitored =offered",
		first + "redis: {port: 1, socket: /var/run/redis.sock}}":     "6378=offered =monitored",
		first + "redis: {host: other.test}}":                         "6378=offered 6379=offered",
		first + "redis: {}, overrides: [{on: db3, disabled: true}]}": "6378=offered =offered",
	} {
		list, err := yamljson.Read[monitoring.Monitor]([]byte(monitors))
		if err != nil {
			t.Fatal(err)
		}
		offers := OffersOf(templates.All(nil), templates.Site{Index: node.Of(futago.Repository{Nodes: []futago.Node{db}}), Monitors: list}, &db, found)
		var got []string
		for i, s := range offers.Services {
			offer := s.Offers[0]
			got = append(got, offer.Use+"="+string(offer.State))
			if _, service := offers.Find("redis", offer.Use, ""); service != &offers.Services[i] {
				t.Errorf("%s: the name %q selects %+v", monitors, offer.Use, service)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %s", monitors, got, want)
		}
	}
}
