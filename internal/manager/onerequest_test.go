package manager_test

import (
	"encoding/base64"
	"encoding/json"
	"strconv"
	"strings"
	"testing"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/machine"
)

// TestOneRequest covers the writes that span several objects and that TestEveryWriteIsSafe leaves out.
func TestOneRequest(t *testing.T) {
	tier.Long(t)
	admin := newAdmin(t)
	admin.checkNodeAddition()
	admin.checkNodeWithMonitor()
	admin.checkNodeWithCallURL()
	admin.checkWeeklySilence()
	admin.checkAuthorOfAPatch()
	admin.checkClosedDates()
	admin.checkProbeConditions()
	admin.checkScanWithCommunity()
	admin.checkUserWithTokens()
	admin.checkScanEntry()
}

// checkScanEntry stops the manager and reads its log: one entry stores the scan and its credential.
func (r remote) checkScanEntry() {
	_, err := r.s.stop(r.at)
	r.s.must(err)
	var entries []string
	_, err = raftfsm.ReadLog(r.s.dir(r.at), 0, func(e machine.Entry) error {
		text := string(e.Data)
		if strings.Contains(text, `"class":"credential"`) {
			entries = append(entries, text)
		}
		return nil
	})
	r.s.must(err)
	if len(entries) == 0 || !strings.Contains(entries[0], `"class":"discovery scan"`) {
		r.s.t.Errorf("want the scan in the first entry that has its credential: %q", entries)
	}
}

func (r remote) checkNodeAddition() {
	addition := func(until string) string {
		return `{"expects_agent":true,"node":{"id":"db1","platform":"linux","scopes":["DB"],"templates":{"linux-host":{}}},
			"silence":{"name":"install","on":["db1"]` + until + `}}`
	}
	r.do(422, "POST", "repository/additions", addition(`,"until":"2099-01-01T00:00:00Z","calendar":"absent"`))
	r.do(404, "GET", "nodes/db1", "")
	r.do(404, "GET", "scopes/DB", "")

	valid := addition(`,"until":"2099-01-01T00:00:00Z"`)
	_, h := r.do(200, "POST", "repository/additions", valid)
	if notes := h.Values(warning.Header); notes != nil {
		r.s.t.Errorf("warnings for a node whose agent is expected: %q", notes)
	}
	r.stores("nodes/db1", `"DB"`, `"linux-host"`)
	r.stores("silences/install", `"db1"`)
	r.await("audit?object=nodes/db1", `"scopes/DB"`)
	r.do(412, "POST", "repository/additions", valid)
}

func (r remote) checkNodeWithMonitor() {
	addition := func(node, check string) string {
		return `{"node":{"id":"` + node + `","platform":"other","addresses":["127.0.0.1"]},"monitor":{"name":"port","on":"` + node + `",` + check + `}}`
	}
	r.do(422, "POST", "repository/additions", addition("printer", `"call":{"cron":"never"}`))
	r.do(404, "GET", "nodes/printer", "")
	r.withRole("nodes-only", `"permissions":{"nodes":"write"}`).do(403, "POST", "repository/additions", addition("printer", `"tcp":{"port":1}`))
	for range 2 {
		r.do(200, "POST", "repository/additions", addition("printer", `"tcp":{"port":1}`), "Idempotency-Key", strings.Repeat("5", 32))
	}
	r.do(409, "POST", "repository/additions", addition("scanner", `"tcp":{"port":2}`))
	r.do(404, "GET", "nodes/scanner", "")
	r.stores("monitors/port", `"on":"printer"`)
}

func (r remote) checkNodeWithCallURL() {
	const node = `"call_url":true,"node":{"id":"cron","platform":"other"}`
	r.do(422, "POST", "repository/additions", `{`+node+`}`)
	var links [2]struct {
		CallURL display.Link `json:"call_url"`
	}
	for i := range links {
		reply, _ := r.do(200, "POST", "repository/additions", `{`+node+`,"monitor":{"name":"cron","on":"cron","call":{"period":"1h"}}}`, "Idempotency-Key", "add cron")
		r.s.must(json.Unmarshal([]byte(reply), &links[i]))
	}
	if path := links[0].CallURL.Path; path == "" || path != links[1].CallURL.Path {
		r.s.t.Errorf("want one URL for both requests: %+v", links)
	}
	r.do(409, "POST", "monitors/cron/url", `{}`)
}

func (r remote) checkAuthorOfAPatch() {
	r.do(200, "PUT", "silences/rack", `{"name":"rack","on":["db1"],"comment":"rack move","author":"kim","until":"2099-01-01T00:00:00Z"}`)
	for _, step := range []struct{ patch, author string }{
		{`{"until":"2098-01-01T00:00:00Z"}`, "kim"},
		{`{"comment":"rack move"}`, "kim"},
		{`{"comment":"new switch"}`, "token admin"},
		{`{"comment":"new cable","author":"lee"}`, "lee"},
	} {
		r.do(200, "PATCH", "silences/rack", step.patch)
		r.stores("silences/rack", `"author":"`+step.author+`"`)
	}
}

func (r remote) checkClosedDates() {
	r.do(200, "PUT", "calendars/shop?close=2099-01-05,2099-01-06", `{"name":"shop","rules":[{"days":["mon-fri"]}]}`)
	r.stores("calendars/shop", `[{"days":["2099-01-06"],"closed":true},{"days":["2099-01-05"],"closed":true},{"days":["mon-fri"]}]`)
	for _, dates := range []string{"monday", "2099-01-07,", strings.Repeat("2099-01-07,", 100) + "2099-01-08"} {
		r.do(422, "PATCH", "calendars/shop?close="+dates, `{}`)
	}
}

func (r remote) checkWeeklySilence() {
	const weekly = "?days=sat,sun&hours=02:00-04:00&time_zone=Asia/Tokyo"
	silence := func(name, calendar string) string {
		return `{"name":"` + name + `","on":["db1"],"calendar":"` + calendar + `"}`
	}
	r.do(422, "PUT", "silences/night?days=someday&hours=02:00-04:00", silence("night", "night"))
	r.do(422, "PUT", "silences/night?days=sat", silence("night", "night"))
	r.do(422, "PUT", "silences/night"+weekly, silence("night", "other"))
	r.withRole("silences-only", `"permissions":{"silences":"write"}`).do(403, "PUT", "silences/night"+weekly, silence("night", "night"))
	r.do(200, "PUT", "silences/night"+weekly+"&dry_run=true", silence("night", "night"))
	r.do(404, "GET", "silences/night", "")
	r.do(404, "GET", "calendars/night", "")

	r.do(200, "PUT", "calendars/office", `{"name":"office","rules":[{"days":["mon-fri"]}]}`)
	r.do(409, "PUT", "silences/office"+weekly, silence("office", "office"))
	r.stores("calendars/office", "mon-fri")

	for i, name := range []string{"night", "shared", "patch"} {
		for range 2 {
			r.do(200, "PUT", "silences/"+name+weekly, silence(name, name), "If-None-Match", "*", "Idempotency-Key", strings.Repeat(strconv.Itoa(i+1), 32))
		}
	}
	r.stores("calendars/night", `"time_zone":"Asia/Tokyo","rules":[{"days":["sat","sun"],"hours":["02:00-04:00"]}]`)
	r.do(200, "PUT", "silences/borrower", silence("borrower", "shared"))
	r.do(204, "DELETE", "silences/night?with_calendar=true", "")
	r.do(204, "POST", "silences/removals?with_calendar=true", `["shared","patch"]`)
	r.shows("calendars", []string{`"shared"`}, []string{`"night"`, `"patch"`})
	r.shows("silences", []string{`"borrower"`}, []string{`"name":"shared"`, `"night"`, `"patch"`})
}

func (r remote) checkProbeConditions() {
	const path, first, second = "guests/db1/probes/p", `{"name":"p","memory":{}}`, `{"name":"p","process":{"names":["nginx"]}}`
	var p guest.Probe
	r.s.must(json.Unmarshal([]byte(first), &p))
	revision := strconv.Quote(p.Revision())
	r.do(204, "PUT", path, first, "If-None-Match", "*")
	r.do(412, "PUT", path, second, "If-None-Match", "*")
	r.do(204, "PUT", path, second, "If-Match", revision)
	r.do(412, "DELETE", path, "", "If-Match", revision)
	r.stores("guests/db1", `"nginx"`)
}

func (r remote) checkScanWithCommunity() {
	r.do(422, "POST", "scans", `{"ranges":["nonsense"],"community":"s3cret"}`)
	const scan = `{"ranges":["127.0.0.1"],"no_tcp":true,"no_dns":true,"snmp_port":1,"community":"s3cret"}`
	r.do(422, "POST", "scans", `{"ranges":["127.0.0.1"],"via":"absent","community":"s3cret"}`)
	for range 2 {
		r.do(200, "POST", "scans", scan, "Idempotency-Key", strings.Repeat("7", 32))
	}
	credentials, _ := r.do(200, "GET", "credentials", "")
	scans, _ := r.do(200, "GET", "scans", "")
	all := credentials + scans
	if strings.Count(credentials, `"snmp-`) != 1 || strings.Count(scans, `"snmp-`) != 1 || strings.Contains(all, "s3cret") {
		r.s.t.Errorf("want one scan with one masked credential: %s", all)
	}
}

func (r remote) checkUserWithTokens() {
	r.do(201, "POST", "users", `{"name":"ann","role":"admin","password":"a long password"}`)
	ann := remote{r.s, r.at, "Basic " + base64.StdEncoding.EncodeToString([]byte("ann:a long password"))}
	var tokens []remote
	for _, name := range []string{"one", "two", "three"} {
		var created struct{ Token string }
		reply, _ := ann.do(201, "POST", "tokens", `{"name":"`+name+`","role":"viewer"}`)
		r.s.must(json.Unmarshal([]byte(reply), &created))
		tokens = append(tokens, remote{r.s, r.at, "Bearer " + created.Token})
	}
	r.do(409, "DELETE", "users/ann?revoke_tokens=true", "") // the last admin
	for _, token := range tokens {
		token.do(200, "GET", "whoami", "")
	}
	r.do(201, "POST", "users", `{"name":"joe","role":"admin","password":"a long password"}`)
	r.do(204, "DELETE", "users/ann?revoke_tokens=true", "")
	for _, token := range tokens {
		token.do(401, "GET", "whoami", "")
	}
}
