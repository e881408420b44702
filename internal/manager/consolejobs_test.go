package manager_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/browsertest"
)

// TestConsoleInTokyo follows a failed job, a schedule and a template in a browser that is not in UTC.
func TestConsoleInTokyo(t *testing.T) {
	b, s := browsertest.New(t), newSite(t, member.ThirdVoteRegister)
	b.Call("Emulation.setTimezoneOverride", `{"timezoneId":"Asia/Tokyo"}`)
	s.spawnPair()
	admin := s.awaitRecords(s.leader(futago.MemberA))
	_, start := s.enrolMonitored(t, admin.at)
	start()
	admin.do(201, "POST", "users", `{"name":"mai","role":"admin","password":"correct horse battery"}`)
	base := "https://" + s.addresses(admin.at).API
	b.Open(base + "/nodes")
	b.Fill("[name=name]", "mai")
	b.Fill("[name=password]", "correct horse battery")
	b.Click(".sign-in button", "")
	b.See("table.nodes", "not monitored")

	chain := []string{`{"id":"j0","on":"n1","run":{"script":"exit 3"}}`}
	for i := 1; i < 15; i++ {
		chain = append(chain, fmt.Sprintf(`{"id":"j%d","on":"n1","when":{"job":"j%d"},"run":{"script":"true"}}`, i, i-1))
	}
	admin.do(200, "POST", "jobs", `[{"id":"night","jobs":[`+strings.Join(chain, ",")+`]}]`)
	b.Open(base + "/jobs/night")
	b.Click("button", "Start now")
	b.Click("#confirm button", "Yes")
	b.See(".progress", "0 of 15 jobs succeeded, 1 failed, 14 did not run")
	b.Eval("for (const _ of [1, 2, 3]) document.querySelector('[title=\"Zoom in\"]').click()")
	b.Eval("document.querySelector('.net-graph').scrollTop = 100; document.querySelector('main').addEventListener('renewed', () => window.renewed = true)")
	admin.do(201, "POST", "sessions", `{"unit":"night"}`)
	b.Until("window.renewed && document.querySelector('.net-graph').scrollTop === 100")
	b.Click("summary", "Steer this job")
	b.Click("#chosen .grave summary", "Run again")
	b.Click("button", "Run again: j0")
	b.See("#chosen", "Earlier attempts")
	b.Open(base + "/")
	b.See("#alerts", "job j0 of night failed on n1 with exit code 3")
	b.Click("#count-failed.bad", "")
	b.See("table.sessions", "j0 failed (exit 3)")

	b.Open(base + "/events")
	shown := strings.Trim(b.Eval("document.querySelector('table.events time').textContent"), `"`)
	b.Fill("[name=from]", shown)
	b.Fill("[name=to]", shown)
	b.Click("button", "Search")
	b.Until("location.search.includes('to=') && document.querySelector('table.events time')?.textContent === '" + shown + "'")

	b.Open(base + "/config?kind=triggers&new")
	b.Fill("[name=name]", "evening")
	b.Fill("[name=unit]", "night")
	b.Fill("[name=cron]", "0 22 * * *")
	b.Click("#save", "")
	b.See(".note.good", " 22:00, ")

	for _, added := range []string{"Added 10 monitors", "Nothing changed."} {
		b.Open(base + "/config?kind=monitors&on=n1")
		b.Click("#save", "")
		b.See(".note.good", added)
	}
	b.Open(base + "/nodes?scope=linux-host")
	b.See("table.nodes", "n1")
	b.Open(base + "/config?kind=monitors&on=shop")
	b.Fill("[name=template]", "web-site")
	b.Fill("[name=url]", "http://127.0.0.1:1/")
	b.Click("#save", "")
	b.See(".note.good", "shop is monitored as web-site")
	b.Open(base + "/nodes/shop")
	b.See("#health", "critical") // as its row is, even before the alert
	b.Until("!document.querySelector('#agent .bad')")
}
