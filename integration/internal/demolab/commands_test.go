package demolab

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// find returns the first group of each match.
func find(pattern, text string) (found []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

func matches(pattern, text string) bool { return regexp.MustCompile(pattern).MatchString(text) }

func expect(t *testing.T, pattern, text string) {
	t.Helper()
	if !matches(pattern, text) {
		t.Fatalf("want %q in:\n%s", pattern, text)
	}
}

func other(manager string) string { return map[string]string{"a": "b", "b": "a"}[manager] }

// newcomer has the demo's text, and a terminal that is prepared as the text says.
type newcomer struct {
	*terminal
	prepare, pageURL string
}

func arrive(t *testing.T, flags ...string) newcomer {
	t.Helper()
	sh := startDemo(t, flags...)
	sh.awaitPrinted(ready)
	prepare := find(`(?m)^ +(\. /\S+)$`, sh.printed())
	page := find(`(?m)(http://\S+)$`, sh.printed())
	if len(prepare) != 1 || len(page) != 1 {
		t.Fatalf("want one line to prepare a terminal and one page, got %q and %q", prepare, page)
	}
	return newcomer{sh, prepare[0], page[0]}
}

// enter runs lines, all of which must succeed.
func (n newcomer) enter(lines ...string) string {
	n.t.Helper()
	return n.run("set -e\n" + n.prepare + "\n" + strings.Join(lines, "\n"))
}

// see runs lines, and repeats the last one, which only reads, while a busy host has no result yet.
func (n newcomer) see(pattern string, lines []string) string {
	n.t.Helper()
	out := n.enter(lines...)
	n.await(pattern, func() bool {
		if matches(pattern, out) {
			return true
		}
		out = n.enter(lines[len(lines)-1])
		return false
	})
	return out
}

// page is what the failover group serves.
type page struct {
	host string
	pid  int
}

func (n newcomer) readPage() (p page, _ error) {
	request, err := http.NewRequestWithContext(n.t.Context(), http.MethodGet, n.pageURL, nil)
	if err != nil {
		return p, err
	}
	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return p, err
	}
	defer reply.Body.Close()
	body, err := io.ReadAll(reply.Body)
	if err != nil {
		return p, err
	}
	_, err = fmt.Sscanf(string(body), "Group web runs on host %1s, as process %d.", &p.host, &p.pid)
	return p, err
}

// page must be served now.
func (n newcomer) page() page {
	n.t.Helper()
	p, err := n.readPage()
	must(n.t, err)
	return p
}

func (n newcomer) expectMove(lines ...string) {
	n.t.Helper()
	want := other(n.page().host)
	expect(n.t, "Group web runs on host "+want, n.enter(lines...))
	if got := n.page().host; got != want {
		n.t.Fatalf("the page names host %s, want %s", got, want)
	}
}

const (
	problemMail  = "[CRITICAL] storefront on web1"
	recoveryMail = "[OK] storefront on web1"
)

// promises has a check for each item of the demo's list, with the words of the item that it verifies.
var promises = []struct {
	words string
	check func(n newcomer, lines []string)
}{
	{"seen by a and b, and recorded once", func(n newcomer, lines []string) {
		out := n.see(`a,b +1 .*fuse blown`, lines)
		if strings.Count(out, "fuse blown") != 1 {
			n.t.Fatalf("want one event in:\n%s", out)
		}
	}},
	{"to the other host. Its page names the host", func(n newcomer, lines []string) { n.expectMove(lines...) }},
	{"restarts it on the same host", func(n newcomer, lines []string) {
		before := n.page()
		n.see("monitor process has failed on host "+before.host+", which restarts server", lines)
		n.await("a new process on the same host", func() bool {
			p, err := n.readPage()
			return err == nil && p.host == before.host && p.pid != before.pid
		})
	}},
	{"An alert opens, and this terminal announces its mail", func(n newcomer, lines []string) {
		n.see(`critical .* storefront on web1`, lines)
		n.awaitPrinted(problemMail)
	}},
	{"The other manager takes over, and the job succeeds. The killed one returns", func(n newcomer, lines []string) {
		killed := n.leader()
		out := n.enter(lines...)
		expect(n.t, `shop +succeeded`, out)
		expect(n.t, `Leader +`+other(killed)+` since`, out)
		n.awaitPrinted("manager " + killed + " exited")
	}},
	{"sends the recovery mail, once", func(n newcomer, lines []string) {
		n.enter(lines...)
		n.awaitPrinted(recoveryMail)
	}},
}

// followList runs the numbered items of the demo's text in order.
func (n newcomer) followList() {
	n.t.Helper()
	items := find(`(?m)^\d+\. (.*\n(?: +\S.*\n)+)`, n.printed())
	if len(items) != len(promises) || len(items) > 6 {
		n.t.Fatalf("the demo lists %d things to try, want %d and at most six", len(items), len(promises))
	}
	for i, item := range items {
		lines := strings.Split(strings.TrimSpace(item), "\n")
		expect(n.t, regexp.QuoteMeta(promises[i].words), lines[0])
		promises[i].check(n, lines[1:])
	}
	n.awaitSuccess("bin/futago status --dir a | grep FULL") // the killed manager has returned
	if mails := strings.Count(n.printed(), recoveryMail); mails != 1 {
		n.t.Errorf("got %d recovery mails, want 1", mails)
	}
}

// TestPrintedList runs the commands that the demo prints, unchanged under either leader.
func TestPrintedList(t *testing.T) {
	for leader, flags := range map[string][]string{"a": nil, "b": {"--small", "--restart", "5s"}} {
		t.Run("leader "+leader, func(t *testing.T) {
			n := arrive(t, flags...)
			if n.leader() != leader {
				n.enter("futago switch")
				n.await("the switchover", func() bool { return n.leader() == leader })
			}
			n.followList()
			if flags == nil {
				n.awaitSampleHosts()
			}
			n.page()
			n.interrupt()
			if p, err := n.readPage(); err == nil {
				t.Errorf("the group outlives the demo: %+v", p)
			}
		})
	}
}

// readmeCommands returns the commands of a README's table of systems, and its curl line.
func readmeCommands(t *testing.T, name string) []string {
	t.Helper()
	text, err := os.ReadFile("../../../" + name)
	must(t, err)
	return append(find("(?m)^\\|[^|]+\\|[^|]+\\| `([^`]+)` \\|", string(text)), find(`(?m)^(curl .*)$`, string(text))...)
}

// TestREADME runs the README's commands for the demo, and expects what the README says of them.
func TestREADME(t *testing.T) {
	commands := readmeCommands(t, "README.md")
	if japanese := readmeCommands(t, "README.ja.md"); !slices.Equal(commands, japanese) {
		t.Errorf("README.md has %q, but README.ja.md has %q", commands, japanese)
	}
	if len(commands) != 6 {
		t.Fatalf("want a command for each of five systems, and a curl line; got %q", commands)
	}
	n := arrive(t, "--small")
	for _, command := range commands {
		switch {
		case strings.HasPrefix(command, "futago drill "):
			killed := n.leader()
			n.await("a drill, which is refused in a cluster's first seconds", func() bool {
				out, _ := n.try(n.prepare + "\n" + command) // it also fails if a busy host misses the time target
				t.Log(out)
				return !strings.Contains(out, "was refused")
			})
			if leader := n.leader(); leader != other(killed) {
				t.Fatalf("manager %s still leads after %s", leader, command)
			}
			expect(t, "manager "+other(killed)+" took over from "+killed, n.enter("futago status"))
		case strings.HasPrefix(command, "futago groups move "):
			n.expectMove(command)
		case strings.HasPrefix(command, "curl "):
			expect(t, `"id": ?"web1"`, n.enter(command))
		case strings.HasPrefix(command, "make demo-"): // each of these targets runs a test of its own
			makefile, err := os.ReadFile("../../../Makefile")
			must(t, err)
			expect(t, "(?m)^"+strings.TrimPrefix(command, "make ")+":", string(makefile))
		default:
			t.Errorf("nothing checks %q", command)
		}
	}
}
