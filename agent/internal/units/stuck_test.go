package units

import (
	"testing"
	"time"
)

func TestLongWaitForARestart(t *testing.T) {
	h := newHost()
	expect := watchAll(t, h)
	wait := func(name string, code int) {
		h.start(name)
		h.exit(name, code)
		h.run(name).Restarted = true
		h.set(name, "ActiveState=activating;SubState=auto-restart")
	}
	wait("poller.service", 0)
	expect("")
	wait("app.service", 1)
	expect("app.service warning: app.service has failed: exit code 1")
	h.start("app.service")
	expect("app.service warning")
	expect("")
}

func TestLongStart(t *testing.T) {
	h := newHost()
	expect := watchAll(t, h)
	h.begin("db.service", "ActiveState=activating;SubState=start;Type=notify")
	h.startJob("migration.service")
	h.set("dev-sda.device", "ActiveState=activating;SubState=tentative;Type=")
	h.now += longestStart - 2*time.Minute
	expect("")
	h.now += time.Minute
	expect("db.service warning: db.service has been starting since 20")
	h.start("db.service")
	expect("")
}

func TestHungJobOfATimer(t *testing.T) {
	for name, c := range map[string]struct{ every, takes, limit time.Duration }{
		"frequent": {5 * time.Minute, time.Minute, time.Hour},
		"hourly":   {time.Hour, 50 * time.Minute, 2 * time.Hour},
		"nightly":  {24 * time.Hour, 5 * time.Hour, 24 * time.Hour},
		"long":     {7 * 24 * time.Hour, 20 * time.Hour, 40 * time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHost()
			h.set("dump.timer", "ActiveState=active;Triggers=dump.service")
			h.set("dump.service", "TriggeredBy=dump.timer")
			h.set("delayed.service", "TriggeredBy=delayed.timer")
			h.start("delayed.service") // a daemon
			all, named := watchAll(t, h), watch(t, h, "dump.service")
			for range 7 {
				h.startJob("dump.service")
				h.now += c.takes - time.Minute
				all("")
				h.exit("dump.service", 0)
				h.now += c.every - c.takes
			}
			h.startJob("dump.service")
			h.now += c.limit - 3*time.Minute
			all("")
			named("ok")
			h.now += time.Minute
			all("dump.service warning: dump.service has been running since 20")
			named("warning")
			h.exit("dump.service", 0)
			all("")
		})
	}
}
