package manager_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/site/timeline"
)

// plantTwoTeams sets up the nodes of two teams, each with an alert, a note, a silence and a change.
// All names and texts of a team contain its name.
func (r remote) plantTwoTeams() {
	r.await("status", newestVersion)
	r.do(200, "PUT", "rules/link", `{"name":"link","priority":"critical","event":{"pattern":"port down"}}`)
	for i, team := range []string{"ours", "theirs"} {
		put := func(path, body string) {
			reply := r.open("PUT", strings.ReplaceAll(path, "TEAM", team), strings.ReplaceAll(body, "TEAM", team))
			defer reply.Body.Close()
			if reply.StatusCode >= 300 {
				r.s.t.Errorf("%s: status %d", path, reply.StatusCode)
			}
		}
		put("nodes/TEAM-host", fmt.Sprintf(`{"id":"TEAM-host","platform":"linux","addresses":["127.0.0.%d"],"snmp":{"version":"2c","community":"planted-secret"}}`, 201+i))
		put("scopes/TEAM-scope", `{"id":"TEAM-scope","nodes":["TEAM-host"]}`)
		put("monitors/TEAM-port", `{"name":"TEAM-port","on":"TEAM-scope","tcp":{"port":1},"every":"1h"}`)
		put("monitors/TEAM-port", `{"name":"TEAM-port","on":"TEAM-scope","tcp":{"port":9},"every":"1h"}`)
		put("silences/TEAM-work", `{"name":"TEAM-work","comment":"TEAM reason","on":["TEAM-scope"],"alerts":["TEAM-port"],"from":"2020-01-01T00:00:00Z","until":"2099-01-01T00:00:00Z"}`)
		r.s.sendAs(team+"-host", team+" port down", r.at)
		a := r.awaitAlerts("name=link&on="+team+"-host", 1, (*alert.Alert).Open)[0]
		r.do(204, "POST", "alerts/operations", fmt.Sprintf(`{"action":"comment","ids":[%d],"comment":"%s ticket"}`, a.ID, team))
		r.do(204, "POST", "event-notes", fmt.Sprintf(`{"action":"comment","ids":[%d],"comment":"%s cable"}`, a.Event, team))
	}
	for _, on := range []string{"theirs-host", "ours-host"} {
		r.do(200, "PUT", "monitors/moved", `{"name":"moved","on":"`+on+`","tcp":{"port":1},"disabled":true}`)
	}
	r.await("timeline", `"subject":"monitors/moved","state":"changed"`)
	r.await("timeline", "theirs ticket")
	r.await("timeline", "silences/theirs-work")
}

func (r remote) shows(path string, present, absent []string) {
	r.s.t.Helper()
	reply, _ := r.do(200, "GET", path, "")
	for _, text := range present {
		if !strings.Contains(reply, text) {
			r.s.t.Errorf("%s lacks %q: %.3000s", path, text, reply)
		}
	}
	for _, text := range absent {
		if strings.Contains(reply, text) {
			r.s.t.Errorf("%s has %q: %.3000s", path, text, reply)
		}
	}
}

func TestTimelineAndDisplays(t *testing.T) {
	admin := newAdmin(t)
	admin.plantTwoTeams()
	team := admin.withRole("team", `"permissions":{"alerts":"read","events":"read","nodes":"read","monitors":"read","silences":"write"},"scopes":["ours-scope"]`)
	admin.checkTimelines(team)
	admin.checkSettingsLists(team)
	team.checkOwnSilences()
	admin.checkDisplays()
}

func (r remote) checkTimelines(team remote) {
	own := []string{"ours port down", "ours ticket", "ours reason", "monitors/ours-port", "port: 9", "monitors/moved", "ours cable"}
	for _, path := range []string{"timeline?severity=debug", "/timeline?severity=debug", "/timeline?severity=debug&format=csv"} {
		r.s.withToken(r.at, "operator").shows(path, append([]string{"theirs ticket", "monitors/theirs-port"}, own...), []string{"planted-secret", "tokens/"})
		team.shows(path, own, []string{"theirs", "planted-secret", "rules/link", "roles/"})
		r.s.withToken(r.at, "viewer").shows(path, own[:3], []string{"monitors/"})
	}
	r.shows("timeline", []string{`"kind":"failover"`}, nil)
	r.shows("timeline?on=ours-host", own, []string{"theirs-port", "theirs ticket", "theirs-work", "theirs port", "theirs cable", "tokens/"})
	r.shows("timeline?kinds=note,log", own[1:2], []string{"monitors/"})
	r.withRole("nothing", `"permissions":{}`).shows("timeline?severity=debug", []string{`"entries":[]`}, nil)
	theirs := r.awaitAlerts("name=link&on=theirs-host", 1, (*alert.Alert).Open)[0]
	team.do(403, "GET", fmt.Sprint("timeline?alert=", theirs.ID), "")
	team.shows("timeline?on=theirs-host", nil, []string{"theirs"})
	if page := replyOf[timeline.Page](r, "timeline?to=1h"); len(page.Entries) > 0 {
		r.s.t.Errorf("an hour ago: %+v", page.Entries)
	}
	r.s.withToken(r.at, "operator").do(200, "DELETE", "/api/v2/silence/theirs-work", "")
	r.await("timeline?kinds=silence", `"subject":"silences/theirs-work","state":"changed"`)
	r.shows("/alerts?show=all&search=theirs+ticket", []string{"theirs-host"}, []string{"ours-host"})
}

func (r remote) checkOwnSilences() {
	const until = `"until":"2099-01-01T00:00:00Z"}`
	r.do(200, "PUT", "silences/mine", `{"name":"mine","on":["ours-host"],`+until)
	r.shows("silences", []string{"ours-work", `"name":"mine","author":"token `}, []string{"theirs"})
	for _, fields := range []string{``, `"alerts":["link"],`, `"on":["ALL"],`, `"on":["ours-host","theirs-host"],`, `"subject":{"source":"rule","name":"link","node":"theirs-host","key":""},`} {
		r.do(403, "PUT", "silences/wide", `{"name":"wide",`+fields+until)
	}
	r.do(403, "PUT", "silences/theirs-work", `{"name":"theirs-work","on":["ours-host"],`+until)
	r.do(403, "DELETE", "silences/theirs-work", "")
	r.do(204, "DELETE", "silences/mine", "")
}

func (r remote) checkDisplays() {
	linkOf := func(name, fields string) string {
		r.do(200, "PUT", "displays/"+name, fmt.Sprintf(`{"name":%q,%s}`, name, fields))
		return replyOf[display.Link](r, "displays/"+name+"/link").Path
	}
	const services = `"note":"We are <b>on it</b>.","services":[{"name":"Web shop","on":"ours-scope","monitor":"ours-port"},{"name":"Mail","on":"theirs-host"}]`
	wall, page := linkOf("noc", `"on":"ours-scope"`), linkOf("public", services)
	remote{r.s, r.at.Peer(), r.authorization}.await("displays", "Web shop")
	visitor := remote{s: r.s, at: r.at.Peer()}
	visitor.await(wall, "ours port down") // the next sweep notices that its silence was removed
	for _, suffix := range []string{"", "&renew"} {
		visitor.shows(wall+suffix, []string{"ours port down"}, []string{"theirs", "planted-secret"})
		visitor.shows(page+suffix, []string{"Web shop", "&lt;b&gt;on it", "in maintenance", "outage", "2099-01-01 00:00 UTC"},
			[]string{"ours", "theirs", "127.", "secret", "port down", "token", "anager", "Futago"})
	}
	r.s.withToken(r.at, "viewer").do(403, "GET", "displays/noc/link", "")

	_, key, _ := strings.Cut(wall, "=")
	paths := []string{"/", "/wall", "/nodes", "/timeline", "/live", "/part/unhandled", "/metrics"}
	for path, methods := range replyOf[struct{ Paths map[string]map[string]any }](r, "/openapi.json").Paths {
		if methods["get"] != nil && strings.HasPrefix(path, "/api/") {
			paths = append(paths, regexp.MustCompile(`\{\w+\}`).ReplaceAllString(path, "9"))
		}
	}
	for _, path := range paths {
		for _, who := range []remote{visitor, {r.s, r.at, "Bearer " + key}} {
			reply := who.open("GET", path+"?key="+key, "")
			if reply.StatusCode != 401 && reply.StatusCode != 303 {
				r.s.t.Errorf("%s with a display's key: status %d", path, reply.StatusCode)
			}
			r.s.must(reply.Body.Close())
		}
	}
	if len(paths) < 40 {
		r.s.t.Errorf("only %d routes were tried", len(paths))
	}

	visitor.at = r.at
	visitor.do(404, "GET", "/display/public?key="+key, "")
	visitor.do(404, "GET", "/display/noc", "")
	if linkOf("public", `"title":"Renamed",`+services) != page {
		r.s.t.Error("a change has replaced the link")
	}
	linkOf("public", `"title":"Now a wall"`)
	visitor.do(404, "GET", page, "")
	saved, _ := r.do(200, "GET", "displays/noc", "")
	r.do(204, "DELETE", "displays/noc", "")
	r.do(200, "PUT", "displays/noc", saved)
	visitor.do(404, "GET", wall, "")
}
