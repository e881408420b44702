package manager_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// TestConsoleReportsEffects makes the changes whose confirmation could differ from their effect.
func TestConsoleReportsEffects(t *testing.T) {
	c := newSmallSite(t)
	c.closeDates()
	c.addScheduledCommand()
	c.loseAReply()
	c.nameAScope()
	c.saveAGraph()
}

func (c *consoleSite) closeDates() {
	c.admin.do(200, "PUT", "calendars/office", `{"name":"office","time_zone":"UTC","rules":[{"days":["mon-fri"]}]}`)
	c.inspectAll("close-date", "/calendars/office")
	for _, result := range []string{"Closed 2099-01-05.", "Nothing changed."} {
		c.Fill("#close-date [name=date]", "2099-01-05")
		c.Click("#close-date button", "")
		c.See("#toasts", result)
	}
	c.admin.stores("calendars/office", `"rules":[{"days":["2099-01-05"],"closed":true},`)

	c.Open(c.base + "/config?kind=calendars&name=office")
	c.Click("[data-key=holidays] .add", "")
	c.Fill("[name=holidays]", "2099-01-06")
	c.Click("#save", "")
	c.See(".note.good", "Saved")
	c.admin.stores("calendars/office", `"rules":[{"days":["2099-01-06"],"closed":true},`)
}

func (c *consoleSite) addScheduledCommand() {
	for _, wrong := range []struct{ on, cron, field string }{
		{"n1", "", "cron"},
		{"n1", "0 2 30 2 *", "cron"},
		{"nowhere", "02:00", "on"},
	} {
		c.addCommand(wrong.on, wrong.cron)
		c.See(fmt.Sprintf("[data-key=%s] .warn", wrong.field), "")
		c.admin.do(404, "GET", "jobs/tidy", "")
	}
	c.addCommand("n1", "02:00")
	c.See("h1", "tidy")
	c.inspectAll("schedule-of-addition", "/schedule/edit?name=tidy")
	c.See("[name=busy] :checked", "skip")

	c.Open(c.base + "/editor?unit=tidy")
	c.See("#review:enabled", "")
	c.Click("#remove-unit", "")
	c.See("#confirm li", "trigger")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Removed tidy.")
	c.admin.do(404, "GET", "triggers/tidy", "")
}

func (c *consoleSite) addCommand(on, cron string) {
	c.Open(c.base + "/add")
	c.Click(".flows a", "Scheduled command")
	c.Until(`location.pathname === "/add/job"`) // the page before has the same form, if a role may add nothing else
	c.Fill("#form [name=command]", "true")
	c.Fill("#form [name=name]", "tidy")
	c.Fill("#form [name=on]", on)
	c.Fill("#form [name=cron]", cron)
	c.Click("#save", "")
}

func (c *consoleSite) loseAReply() {
	c.Open(c.base + `/config?kind=channels&new={"name":"chat","webhook":{"url":"http://127.0.0.1:1/"}}`)
	c.Eval(`{
		const send = fetch;
		window.fetch = async (path, options) => {
			const reply = await send(path, options);
			if (options?.method !== "PUT") return reply;
			const keys = [...JSON.parse(sessionStorage.getItem("keys")) ?? [], options.headers["Idempotency-Key"]];
			sessionStorage.setItem("keys", JSON.stringify(keys));
			if (keys.length === 1) throw new TypeError("the reply is lost");
			return reply;
		};
	}`)
	c.Click("#save", "")
	c.See(".note.good", "Route chat sends it all alerts.")
	c.Until(`(keys => keys.length === 2 && keys[0] === keys[1])(JSON.parse(sessionStorage.getItem("keys")))`)
	if routes := replyOf[[]alert.Route](c.admin, "routes"); len(routes) != 1 {
		c.t.Errorf("got the routes %+v, want one", routes)
	}
}

func (c *consoleSite) nameAScope() {
	c.selectAll("sw", 3)
	c.Click("[data-open=to-scope]", "")
	c.Fill("#to-scope [name=scope]", "東京")
	c.Click("#to-scope button", "Add")
	c.See("#toasts", "Nodes added to 東京: 3")
	c.admin.stores("scopes/scope", `"name":"東京"`)
}

func (c *consoleSite) saveAGraph() {
	nodes := []futago.FacilityID{"db1", "db2", "db3"}
	for _, id := range nodes {
		c.admin.do(200, "PUT", "nodes/"+string(id), fmt.Sprintf(`{"id":%q,"platform":"linux"}`, id))
	}
	c.admin.do(200, "PUT", "scopes/DB", `{"id":"DB","nodes":["db1","db2","db3"]}`)
	reported := 0
	c.admin.monitorUsage("DB", nodes, func(string, int) float64 {
		reported++
		return float64(reported)
	}, 10*time.Minute)
	c.Open(c.base + "/explore?metric=cpu_used_percent&on=db1,db3&seconds=604800")
	c.seeExactly("#result td a", "db3", "db1")
	figures := c.texts("#result td")
	c.Click("#pin", "")
	c.Type("[name=dashboard]", "Web servers")
	c.Click("#pinning button", "Save")
	c.seeExactly("#panels h2", "cpu_used_percent · db1, db3")
	c.seeExactly("#panels td", figures...)
	c.See(`#ranges [value="604800"][aria-pressed=true]`, "")
	c.Inspect("saved-graph")
	c.admin.stores("dashboards/web-servers", `"description":"Web servers"`)
}

// TestConsoleNamesAuthors has two users handle the same alerts.
func TestConsoleNamesAuthors(t *testing.T) {
	c := newSmallSite(t)
	open := c.admin.awaitAlerts("name=port", 3, (*alert.Alert).Open)
	a := open[slices.IndexFunc(open, func(a alert.Alert) bool { return a.Node == "sw1" })]
	page := fmt.Sprint("/alerts/", a.ID)
	row := fmt.Sprint("#alert-row-", a.ID)
	operate := func(fields string) {
		c.admin.do(204, "POST", "alerts/operations", fmt.Sprintf(`{"ids":[%d],%s}`, a.ID, fields))
	}

	c.Open(c.base + "/alerts?name=port")
	c.Click("[name=all]", "")
	c.Menu("#alert-form", "[value=unacknowledge]", "")
	c.See("#toasts", "Nothing changed.")
	if story, _ := c.admin.do(200, "GET", page[1:], ""); strings.Contains(story, `"by":"mai"`) {
		c.t.Errorf("an action without an effect is in the history: %s", story)
	}

	c.Open(c.base + page)
	c.See("#told", "there is no channel")
	c.Type("#alert-form [name=owner]", "kim")
	c.Click("#alert-form [value=acknowledge]", "")
	c.See(".handling", "acknowledged by mai for kim")
	c.See(".ack-end time", "")
	operate(`"action":"comment","comment":"not me"`)
	c.admin.do(200, "PUT", "silences/rack", `{"name":"rack","on":["sw1"],"until":"2099-01-01T00:00:00Z"}`)
	c.admin.do(200, "PATCH", "nodes/sw1", `{"name":"The core switch in the third rack of the server room on the second floor"}`)
	c.inspectAll("authors", "/alerts?show=all")
	c.Until(fmt.Sprintf(`((mark) => mark.getBoundingClientRect().right <= mark.closest("td").getBoundingClientRect().right)(document.querySelector(%q))`, row+" .node [data-is]"))
	c.See(row+" .handling", "admin: not me")
	c.See(row+" .node [data-is=silenced]", "")
	c.inspectAll("authors-alert", page)

	c.Type("#alert-form [name=comment]", "it was the cable")
	c.admin.do(200, "PATCH", "nodes/sw1", `{"unmanaged":true}`)
	c.See("#alert [data-closed]", "")
	c.Click("#alert-form [value=comment]", "")
	c.See("#comment", "mai: it was the cable")
}

// TestConsoleActsOnWhatItNames presses the buttons whose object or meaning depends on the rest of the site.
func TestConsoleActsOnWhatItNames(t *testing.T) {
	c := newSmallSite(t)
	c.pauseANamesake()
	c.addHolidays()
	c.rewordASilence()
}

// pauseANamesake pauses a trigger that has the name of a monitor.
func (c *consoleSite) pauseANamesake() {
	c.setChain("chain", c.t.TempDir()+"/ran", "true")
	c.admin.do(204, "PUT", "triggers/port", `{"name":"port","start":{"unit":"chain"},"schedule":{"cron":"0 0 1 1 *"}}`)
	c.Open(c.base + "/jobs/chain")
	c.Click("[data-pause]", "Pause")
	c.See("#toasts", "Paused port.")
	c.admin.stores("triggers/port", `"disabled":true`)
	if monitor, _ := c.admin.do(200, "GET", "monitors/port", ""); strings.Contains(monitor, `"disabled":true`) {
		c.t.Errorf("the monitor was paused too: %s", monitor)
	}
}

func (c *consoleSite) addHolidays() {
	c.admin.do(200, "PUT", "calendars/jp", `{"name":"jp","until":"2099-12-31","rules":[{"days":["2099-01-01"],"note":"New Year"}]}`)
	c.admin.do(200, "PUT", "calendars/off", `{"name":"off","holidays":["jp"],"rules":[{"days":["2099-01-06"],"closed":true,"note":"Move"},{"days":["business day"]}]}`)
	takeOff := func(calendar, date, button, where, result string) {
		c.Open(c.base + "/calendars/" + calendar)
		c.Fill("#close-date [name=date]", date)
		c.Click("#close-date button", button)
		c.See(where, result)
	}
	takeOff("jp", "2099-01-05", "Add this holiday", "#toasts", "Added the holiday 2099-01-05.")
	c.Inspect("holiday-list")
	takeOff("jp", "2099-01-01", "Add this holiday", "#toasts", "Nothing changed.")
	takeOff("jp", "2100-01-04", "Add this holiday", "#close-date .note", "outside the period")
	takeOff("off", "2099-01-06", "Close this date", "#toasts", "Nothing changed.")
	c.admin.do(200, "PUT", "calendars/nights", `{"name":"nights","rules":[{"hours":["22:00-26:00"]}]}`)
	takeOff("nights", "2099-01-10", "Close this date", "#toasts", "Closed 2099-01-10.")
	c.admin.stores("calendars/nights/days?month=2099-01",
		`{"date":"2099-01-10","business":false,"hours":["00:00-02:00"]`,
		`{"date":"2099-01-11","business":false,"hours":["22:00-24:00"]`)
	c.Open(c.base + "/config?kind=calendars&name=jp")
	c.Click("[data-key=holidays] .add", "")
	c.Fill("[name=holidays]", "2099-01-07")
	c.Click("#save", "")
	c.See(".note.good", "Saved")
	c.admin.stores("calendars/off/days?month=2099-01",
		`{"date":"2099-01-07","business":false,"notes":["jp"]}`,
		`{"date":"2099-01-01","business":false,"notes":["New Year"]}`,
		`{"date":"2099-01-05","business":false,"notes":["jp"]}`,
		`{"date":"2099-01-06","business":true,"notes":["Move"]}`)
}

func (c *consoleSite) rewordASilence() {
	c.admin.do(200, "PUT", "silences/rack", `{"name":"rack","on":["sw1"],"comment":"rack move","until":"2099-01-01T00:00:00Z"}`)
	for _, edit := range []struct{ field, text, author string }{
		{"until", "2098-06-01 00:00", "token admin"},
		{"comment", "new switch", "mai"},
	} {
		c.Open(c.base + "/silences?edit=rack")
		c.Until(`!document.querySelector("#silence-form").inert`)
		c.Fill("#silence-form [name="+edit.field+"]", edit.text)
		c.Eval(`document.querySelector("#silence-form").requestSubmit()`)
		c.See("#toasts .good", "")
		c.admin.stores("silences/rack", fmt.Sprintf(`"author":%q`, edit.author))
	}
}
