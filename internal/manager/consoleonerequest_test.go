package manager_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// TestConsoleTaskIsOneRequest counts the changes that the tasks with several parts send.
func TestConsoleTaskIsOneRequest(t *testing.T) {
	c := newSmallSite(t)
	c.addHostInNewScopes()
	c.addCronJobWithItsURL()
	c.resumeTwoTemplates()
	c.closeNightsAndWeekends()
	c.endOnlyWhatASilenceHas()
	c.countEndedSilences()
}

func (c *consoleSite) addHostInNewScopes() {
	c.Open(c.base + "/add/host?scope=東京&scope=大阪")
	c.Fill("#form [name=id]", "web9")
	c.sendsOnly("POST repository/additions", func() {
		c.Click("#save", "")
		for _, name := range []string{"東京", "大阪"} {
			c.See("#confirm h2", name)
			c.admin.do(404, "GET", "scopes/scope", "")
			c.Click("#confirm button", "Yes")
		}
		c.See("#enrol", "")
	})
	c.admin.stores("scopes/scope", `"name":"東京"`, `"web9"`)
	c.admin.stores("scopes/scope-2", `"name":"大阪"`, `"web9"`)
}

func (c *consoleSite) addCronJobWithItsURL() {
	c.Open(c.base + "/add/cron")
	c.Fill("#form [name=name]", "backup")
	c.Fill("#form [name=cron]", "02:00")
	c.sendsOnly("POST repository/additions", func() {
		c.Click("#save", "")
		c.See("#call-line", "/backup/backup/")
	})
}

func (c *consoleSite) resumeTwoTemplates() {
	for _, template := range []string{"ping", "ssh"} {
		for _, action := range []string{"set", "pause"} {
			c.admin.do(200, "POST", "template-uses", fmt.Sprintf(`{"template":%q,"names":["sw1","sw2"],"action":%q}`, template, action))
		}
	}
	c.Open(c.base + "/nodes/sw1")
	c.sendsOnly("POST template-uses", func() {
		c.Click(`[data-end="template-uses/sw1"]`, "")
		c.See("#toasts", "Resumed sw1.")
	})
	for node, want := range map[string]int{"sw1": 0, "sw2": 2} {
		if uses, _ := c.admin.do(200, "GET", "template-uses?node="+node, ""); strings.Count(uses, `"paused":true`) != want {
			c.t.Errorf("want %d paused uses on %s: %s", want, node, uses)
		}
	}
}

// closeNightsAndWeekends closes a Friday with the calendar's button, and a later Saturday with its form.
func (c *consoleSite) closeNightsAndWeekends() {
	c.admin.do(200, "PUT", "calendars/duty", `{"name":"duty","rules":[{"days":["sat-sun"]},{"days":["mon-fri"],"hours":["22:00-26:00"]}]}`)
	c.Open(c.base + "/calendars/duty")
	c.Fill("#close-date [name=date]", "2099-01-09")
	c.Fill("#close-date [name=note]", "Move")
	c.sendsOnly("PATCH calendars/duty?close=2099-01-09", func() {
		c.Click("#close-date button", "")
		c.See("#toasts", "Closed 2099-01-09.")
	})
	c.Open(c.base + "/config?kind=calendars&name=duty")
	c.Click("[data-key=holidays] .add", "")
	c.Fill("[name=holidays]", "2099-01-17")
	c.sendsOnly("PATCH calendars/duty?close=2099-01-17", func() {
		c.Click("#save", "")
		c.See(".note.good", "Saved")
	})
	c.admin.stores("calendars/duty/days?month=2099-01",
		`{"date":"2099-01-09","business":true,"hours":["00:00-02:00"],"notes":["Move"]}`,
		`{"date":"2099-01-10","business":false,"hours":["00:00-24:00"]}`,
		`{"date":"2099-01-17","business":false,"hours":["00:00-02:00"]}`)
	c.inspectAll("nights-and-weekends", "/calendars/duty?month=2099-01")
}

// endOnlyWhatASilenceHas asks for a calendar's removal only with a weekly silence, so that any leader can end the others.
func (c *consoleSite) endOnlyWhatASilenceHas() {
	for _, s := range []struct{ query, period, removal string }{
		{"", `"until":"2099-01-01T00:00:00Z"`, ""},
		{"?days=day&hours=00:00-24:00", `"calendar":"rack"`, "?with_calendar=true"},
	} {
		c.admin.do(200, "PUT", "silences/rack"+s.query, `{"name":"rack","on":["sw3"],`+s.period+`}`)
		c.Open(c.base + "/config?kind=silences&name=rack")
		c.sendsOnly("DELETE silences/rack"+s.removal+";", func() {
			c.Click("#remove", "")
			c.Click("#confirm button", "Yes")
			c.See("#toasts", "Removed rack.")
		})
		c.admin.do(404, "GET", "calendars/rack", "")
	}
}

// countEndedSilences ends two silences, one of which is removed while the page asks.
func (c *consoleSite) countEndedSilences() {
	for _, name := range []string{"one", "two"} {
		c.admin.do(200, "PUT", "silences/"+name, `{"name":"`+name+`","on":["sw3"],"until":"2099-01-01T00:00:00Z"}`)
	}
	c.Open(c.base + "/silences")
	c.Click("#silences [value=one]", "")
	c.Click("#silences [value=two]", "")
	c.Click("#end-form button:enabled", "End")
	c.See("#confirm h2", "(2)")
	c.admin.do(204, "DELETE", "silences/two", "")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Silences ended: 1")
}

// TestConsoleKeyReportsItsEffect presses a on an alert, and then on a row that does not show that yet.
func TestConsoleKeyReportsItsEffect(t *testing.T) {
	c := newSmallSite(t)
	first := c.admin.awaitAlerts("name=port", 3, (*alert.Alert).Open)[0]
	row := fmt.Sprint("#alert-row-", first.ID)
	for _, result := range []string{"Acknowledged: 1 (" + first.Node + " · port)", "Nothing changed."} {
		c.Open(c.base + "/alerts?show=all")
		c.Until(fmt.Sprintf(`((row) => {
			delete row.dataset.owner;
			document.querySelector("#alert-form").elements.for.value = ""; // a duration would begin again
			row.querySelector(".subject a").focus();
			return document.activeElement.dispatchEvent(new KeyboardEvent("keydown", {key: "a", bubbles: true}));
		})(document.querySelector(%q))`, row))
		c.seeExactly("#toasts span", result)
	}
}

func TestConsoleAsksBeforeItTakesAnAlertOver(t *testing.T) {
	c := newSmallSite(t)
	id := c.admin.awaitAlerts("name=port", 3, (*alert.Alert).Open)[0].ID
	c.admin.do(204, "POST", "alerts/operations", fmt.Sprintf(`{"action":"acknowledge","ids":[%d],"owner":"colleague"}`, id))
	c.Open(fmt.Sprint(c.base, "/alerts/", id))
	c.Click("#alert-form button", "Acknowledge")
	c.See("#confirm h2", "Take this alert over from colleague?")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Acknowledged: 1")
}

// TestConsoleStartsOnSomeNodes narrows a start on a scope, of whose nodes only n1 has an agent.
func TestConsoleStartsOnSomeNodes(t *testing.T) {
	c := newSmallSite(t)
	c.admin.await("status", newestVersion)
	c.admin.do(200, "PUT", "scopes/WEB", `{"id":"WEB","nodes":["n1","sw1"]}`)
	for unit, on := range map[string]string{"patch": "WEB", "single": "n1"} {
		c.admin.do(200, "PUT", "jobs/"+unit, fmt.Sprintf(`{"id":%q,"jobs":[{"id":"j","on":%q,"run":{"command":"true"}}]}`, unit, on))
	}
	c.Open(c.base + "/jobs/single")
	c.Until(`document.querySelector("#start") && !document.querySelector("[name=on]")`)
	c.inspectAll("start-on-nodes", "/jobs/patch?on=n1&at=")
	c.seeExactly("#plan [data-label=Nodes]", "n1")
	c.Fill("[name=on]", "sw2")
	c.Click("#start", "")
	c.See(".note.bad", "node sw2 is in no scope")
	c.Fill("[name=on]", "n1")
	c.Click("#start", "")
	c.seeExactly("#confirm li", "j on n1: true")
	c.Click("#confirm button", "Yes")
	c.See("h1", "succeeded")
	id := replyOf[futago.SessionPage](c.admin, "sessions").Sessions[0].ID
	if runs := replyOf[futago.SessionDetail](c.admin, "sessions/"+id).Whole.Jobs[0].Runs; len(runs) != 1 || runs[0].Node != "n1" {
		c.t.Errorf("got the runs %+v, want one on n1", runs)
	}
}

// TestConsoleWordsRefusalsByTheirFacts sends forms whose refusals the API words for programs, or for the command line.
func TestConsoleWordsRefusalsByTheirFacts(t *testing.T) {
	c := newSmallSite(t)
	refuses := func(path, button, where, want string) {
		t.Helper()
		c.Open(c.base + path)
		c.Click(button, "")
		c.seeExactly(where, want)
	}
	refuses(`/config?kind=nodes&new={"id":"x","platform":"linux","addresses":["nowhere"]}`, "#save",
		"[data-key=addresses] .warn", "Enter an IP address such as 192.0.2.11.")
	refuses(`/config?kind=channels&new={"name":"m","mail":{"servers":["127.0.0.1:1"],"from":"a@example.com","to":["ops"]}}`, "#save",
		"[data-key=to] .warn", `"ops" is not a valid mail address`)
	refuses(`/config?kind=groups&new={"name":"g","resources":[{"name":"a","address":{"address":"192.0.2.1"}}]}`, "#save",
		"#outcome .bad", `"192.0.2.1" is not a valid address. Write it like 192.0.2.20/24.`)
	c.Open(c.base + "/add/template?on=sw1")
	c.Choose("[name=template]", "web-site")
	c.See("[data-key=url]", "")
	c.Click("#save", "")
	c.seeExactly("[data-key=url] .warn", "node sw1 has no variable url")
	c.Inspect("missing-variable")

	c.admin.do(200, "PUT", "scopes/EDGE", `{"id":"EDGE","parent":"LAN","nodes":["n1"]}`)
	c.Open(c.base + "/config?kind=scopes&name=EDGE")
	c.Click("#remove", "")
	c.Until(`document.querySelector("#outcome").textContent.endsWith("; move its nodes to another scope first")`)
}
