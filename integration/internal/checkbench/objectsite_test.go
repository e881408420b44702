package checkbench

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// The proportions of a grownSite.
const (
	nodesOfScope  = 20
	eventsOfNode  = 50
	nodesPerThing = 4 // for one monitor, job unit, trigger, open alert and web site
	// maxWebSites leaves space below the limit of nodes with values of their own in one monitor.
	maxWebSites = 900
)

// grownSite is a single manager whose objects of every kind are in proportion to its nodes.
type grownSite struct {
	*testing.B
	peer    *monitoringtest.Peer
	nodes   int
	manager int // its process
	// idle is the share of a CPU that the manager uses without requests.
	idle float64
	// edits counts the changes so far, so that each has another value.
	edits int
	// session is the ID of an open one.
	session string
}

func newGrownSite(b *testing.B, nodes int, target *httptest.Server) *grownSite {
	s := &grownSite{B: b, peer: monitoringtest.NewPeer(b), nodes: nodes}
	controller := startHosts(b, s.peer, os.Getenv("FUTAGO_BIN"), false)["leader"]
	s.manager = childOf(b, controller)
	s.peer.Run("mkdir site")
	for name, text := range siteFiles(nodes, target) {
		write(b, s.peer, filepath.Join("site", name), text.String())
	}
	s.peer.Run("./futago apply site --dir a")
	for n := 0; n < min(nodes/nodesPerThing, maxWebSites); n += 5 {
		s.require(http.MethodPost, "/api/v1/template-uses", fmt.Sprintf(`{"template":"web-site","names":["w%d"],"action":"pause"}`, n+4))
	}
	s.raiseAlerts()
	s.sendEvents()
	s.addSingleObjects()
	s.peer.Run("./futago export exported --dir a")
	return s
}

// childOf returns the manager of a controller.
func childOf(b *testing.B, controller int) int {
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range processes {
		arguments, _ := os.ReadFile(dir + "/cmdline") // it may have exited
		if statusField(dir+"/status", "PPid") == float64(controller) && strings.Contains(string(arguments), "manager") {
			pid, err := strconv.Atoi(filepath.Base(dir))
			must(b, err)
			return pid
		}
	}
	b.Fatal("the controller has no manager")
	return 0
}

func siteFiles(nodes int, target *httptest.Server) map[string]*strings.Builder {
	files := map[string]*strings.Builder{}
	add := func(file, format string, values ...any) {
		if files[file] == nil {
			files[file] = new(strings.Builder)
		}
		fmt.Fprintf(files[file], format+"\n", values...)
	}
	check := fmt.Sprintf("every: 1h, tcp: {host: 127.0.0.1, port: %d}", target.Listener.Addr().(*net.TCPAddr).Port)
	add("repository.yaml", "nodes:")
	for n := range nodes {
		add("repository.yaml", "- {id: n%d, platform: linux, addresses: [127.1.%d.%d]}", n, n/250, 1+n%250)
	}
	for n := range nodes / nodesPerThing {
		if n < maxWebSites {
			add("repository.yaml", "- {id: w%d, templates: {web-site: {url: %s/w%[1]d, every: 1h, contains: /w%[1]d}}}", n, target.URL)
		}
		add("monitors.yaml", "- {name: m%d, on: n%d, %s}", n, n*nodesPerThing, check)
		add("jobs.yaml", "- {id: j%d, jobs: [{id: a, on: n%d, run: {command: 'true'}}]}", n, n*nodesPerThing)
		add("triggers.yaml", "- {name: t%d, start: {unit: j%[1]d}, schedule: {cron: 0 3 1 7 *}}", n)
	}
	for n := range 3 {
		add("monitors.yaml", "- {name: all%d, on: linux, %s}", n, check)
	}
	add("repository.yaml", "scopes:")
	for n := range nodes / nodesOfScope {
		var members []string
		for i := range nodesOfScope {
			members = append(members, fmt.Sprint("n", n*nodesOfScope+i))
		}
		add("repository.yaml", "- {id: s%d, nodes: [%s]}", n, strings.Join(members, ", "))
		add("rules.yaml", "- {name: r%d, on: s%[1]d, priority: warning, event: {tag: app%[1]d}}", n)
	}
	for n := range nodes / 10 {
		add("silences.yaml", "- {name: q%d, on: [n%d], until: %s}", n, n*10, time.Now().AddDate(0, 0, 7).Format(time.RFC3339))
	}
	return files
}

func (s *grownSite) raiseAlerts() {
	var alerts []string
	for n := range s.nodes / nodesPerThing {
		alerts = append(alerts, fmt.Sprintf(`{"labels":{"alertname":"Down","node":"n%d"},"endsAt":%q}`, n*nodesPerThing+3, time.Now().Add(day).Format(time.RFC3339)))
		if len(alerts) == 50 {
			s.require(http.MethodPost, "/api/v2/alerts", "["+strings.Join(alerts, ",")+"]")
			alerts = nil
		}
	}
}

func (s *grownSite) sendEvents() {
	conn, err := new(net.Dialer).DialContext(s.Context(), "tcp", hostOf(s.peer, 1)+":5514")
	must(s.B, err)
	defer conn.Close()
	w, count := bufio.NewWriter(conn), s.nodes*eventsOfNode
	for n := range count {
		fmt.Fprintf(w, "<14>%s n%d sshd: session %d of %d opened\n", time.Now().Format(time.Stamp), n%s.nodes, n+1, count)
	}
	must(s.B, w.Flush())
	last := fmt.Sprintf("session %d of", count)
	for began := time.Now(); !strings.Contains(s.require(http.MethodGet, "/api/v1/events?limit=100", ""), last); time.Sleep(200 * time.Millisecond) {
		if time.Since(began) > 5*time.Minute {
			s.Fatal("the events are not stored")
		}
	}
}

func (s *grownSite) send(method, path, body string) (string, error) {
	status, reply := request(s.Context(), socketOf(s.peer, "a"), method, path, body)
	if status/100 != 2 {
		return "", fmt.Errorf("%s %s: %d %.300s", method, path, status, reply)
	}
	return reply, nil
}

func (s *grownSite) require(method, path, body string) string {
	reply, err := s.send(method, path, body)
	must(s.B, err)
	return reply
}
