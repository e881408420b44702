package httpapi_test

import (
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// TestSessionInABrowser watches a session go on, and answers it.
func TestSessionInABrowser(t *testing.T) {
	b := newBrowser(t)
	f := newFake()
	f.users["mai"] = futago.User{Name: "mai", Role: futago.RoleOperator, PasswordHash: passwordHash}
	play(f, "why "+hostile)
	api := newAPI(t, f, time.Now)
	s := httptest.NewUnstartedServer(api.Handler())
	s.EnableHTTP2 = true
	s.StartTLS()
	defer func() {
		_ = api.Close()
		s.CloseClientConnections()
		s.Close()
	}()
	b.open(s.URL + "/sessions/n1")
	b.until("document.title", "Sign in – Futago a")
	b.eval(`document.querySelector("[name=name]").value = "mai"; document.querySelector("[name=password]").value = "` + testPassword + `"; document.querySelector(".sign-in button").click()`)
	b.until("document.title", "nightly n1 – Futago a")
	if got := b.eval("document.querySelectorAll('main script, main img').length"); got != "0" {
		t.Errorf("%s elements of somebody else's are in the page", got)
	}

	// What somebody types, opens or closes stays when the page changes under it.
	copying := `[...document.querySelectorAll(".job")].find(j => j.innerText.startsWith("copy"))?.querySelector(".is").innerText`
	b.until(copying, "waiting")
	b.until("document.getElementById('why-ask') !== null", "true")
	b.eval(`document.getElementById("why-ask").focus(); document.getElementById("why-ask").value = "it may"; document.querySelector('details[data-keep="check"]').open = false`)
	last := func() *futago.SessionTree { // in a copy, for requests still read the others
		s := &f.jobs.sessions[1].Whole
		s.Jobs = slices.Clone(s.Jobs)
		return &s.Jobs[len(s.Jobs)-1]
	}
	f.work(func() { last().State = futago.JobRunning })
	b.until(copying, "running")
	b.until(`[document.activeElement.id, document.activeElement.value, document.querySelector('details[data-keep="check"]').open].join()`, "why-ask,it may,false")

	// The alarm ends on every page once somebody has looked after the run. Where text is selected, nothing changes until
	// it is not any more.
	b.eval(`getSelection().selectAllChildren(document.querySelector("#session h1"))`)
	f.work(func() {
		f.jobs.persons = nil
		last().Held = true
	})
	b.until("document.querySelector('.unknown') === null", "true")
	b.until(copying, "running")
	b.eval("getSelection().removeAllRanges()")
	b.until(copying, "running, held")

	b.eval(`document.querySelector('button[value="approve"]').click()`)
	waitFor(t, "answer", func() bool {
		f.mu.Lock()
		defer f.mu.Unlock()
		return len(f.jobs.asked) == 1 && f.jobs.asked[0].Verb == futago.JobVerbApprove && f.jobs.asked[0].Job == "ask" && f.jobs.asked[0].Comment == "it may"
	})
	b.until("location.pathname", "/sessions/n1")
	b.until("document.title", "nightly n1 – Futago a")

	// Nothing grave is one click away.
	b.open(s.URL + "/sessions/n1/jobs/dump")
	b.until("document.title", "dump n1 – Futago a")
	b.until(`document.querySelector('button[value="start"]').checkVisibility()`, "false")
	b.eval(`document.querySelector('.operate .grave summary').click()`)
	b.until(`document.querySelector('button[value="start"]').checkVisibility()`, "true")

	// Nor one key: Enter in a field would press the first button.
	// The listener captures, or the console would send the form first, and reload the page.
	b.eval(`document.addEventListener("submit", (e) => { e.preventDefault(); window.sent = e.submitter?.value }, { capture: true }); document.getElementById("why-dump").focus()`)
	for _, kind := range []string{"keyDown", "keyUp"} {
		b.call("Input.dispatchKeyEvent", map[string]any{"type": kind, "key": "Enter", "code": "Enter", "text": "\r", "windowsVirtualKeyCode": 13})
	}
	if sent := b.eval("window.sent"); sent != "<nil>" {
		t.Errorf("Enter has pressed %s", sent)
	}
	b.eval(`document.querySelector('button[value="hold"]').click()`)
	b.until("window.sent", "hold")
}
