package hinemos

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/text/unixscript"
)

func (c *converter) allKicks() []*element {
	return slices.Concat(c.items("ScheduleList", "ScheduleInfo"), c.items("FileCheckList", "FileCheckInfo"), c.items("ManualList", "ManualInfo"))
}

// start returns the imported job that a kick or notification starts. The unit is nil if that fails.
func (c *converter) start(unitID, job string) (*unit, futago.JobStart) {
	u := c.units[unitID]
	if u == nil || u.byName[cmp.Or(job, unitID)] == nil {
		c.fail("its job %s/%s is not imported", unitID, job)
		return nil, futago.JobStart{}
	}
	start := futago.JobStart{Unit: u.out.ID, Variables: map[string]string{}}
	if job != "" && job != unitID {
		start.Job = jobID(job)
	}
	return u, start
}

func (c *converter) convertKicks() {
	calendars, errCalendars := calendar.Compile(c.Calendars)
	c.each(c.byID("job kick", "id", c.allKicks()), func(id string, e *element) {
		u, start := c.start(e.word("jobunitId"), e.word("jobId"))
		if u == nil {
			return
		}
		for _, p := range e.all("jobRuntimeInfos") {
			start.Variables[variableName(p.word("paramId"))] = p.raw("defaultValue")
		}
		t := futago.Trigger{Name: c.named(id, string(jobID(id))), Description: e.word("name"), Disabled: !e.enabled("validFlg") || c.DisableTriggers, Start: start}
		switch e.name {
		case "ManualInfo":
			c.manualKick(u, start)
			return
		case "ScheduleInfo":
			t.Schedule, t.Late = c.schedule(e.child("ScheduleData")), 60*minute
			t.Schedule.Calendar, t.Schedule.TimeZone = c.calendar(e.word("calId")), c.TimeZone
		default:
			c.fileKick(&t, u, e)
		}
		for _, v := range u.out.Variables {
			if _, given := start.Variables[v.Name]; !given && v.Ask != "" && v.Value == nil && !u.uses(start.Job, v.Name) {
				start.Variables[v.Name] = append(slices.Clip(v.Choices), "unused")[0]
			}
		}
		if ready, err := trigger.New(t, calendars); c.ok(cmp.Or(errCalendars, err)) && c.ok(ready.Fits(u.out)) {
			c.Triggers = append(c.Triggers, t)
		}
	})
}

// uses reports whether a part of the unit, or all of it, reads a variable.
func (u *unit) uses(part futago.JobID, name string) (used bool) {
	for _, j := range u.jobs {
		for net := j; net != nil; net = net.parent {
			if net.out.ID != cmp.Or(part, u.out.ID) {
				continue
			}
			j.out.When.Each(func(w *futago.JobCondition) { used = used || w.Variable == name })
			j.out.MapTexts(func(text string, _ bool) string {
				used = used || slices.ContainsFunc(futago.ParseJobText(text), func(p futago.JobText) bool { return p.Variable == name })
				return text
			})
		}
	}
	return used
}

func (c *converter) manualKick(u *unit, start futago.JobStart) {
	command := []string{"futago jobs run", string(start.Unit), string(start.Job)}
	for _, name := range sortedKeys(start.Variables) {
		if u.variable(name).Type == "" {
			command = append(command, "--set", unixscript.Assignment(name, start.Variables[name]))
		}
	}
	c.approximate("a manual kick needs no object; use %s", join(" ", command...))
}

func (c *converter) schedule(e *element) *futago.Schedule {
	defer e.ignore("week", "fromXminutes", "everyXminutes*", "sessionPremake*") // those of other types are stale
	if e.flag("sessionPremakeFlg") {
		c.leaveOut("the creation of its sessions in advance")
	}
	hour, at := e.within("hour", -1, -1, 48), e.within("minute", 0, -1, 59)
	hours := strings.Replace(fmt.Sprint(hour%24), "-1", "*", 1)
	switch e.number("scheduleType", 0) {
	case 1:
		return &futago.Schedule{Cron: fmt.Sprintf("%d %s * * *", at, hours)}
	case 2:
		return &futago.Schedule{Cron: fmt.Sprintf("%d %s * * %s", at, hours, weekdays[(e.within("week", 1, 1, 7)-1+hour/24)%7])}
	case 3:
		minutes := fmt.Sprint(e.number("fromXminutes", 0), "/", cmp.Or(e.number("everyXminutes_Hour", 0), e.number("everyXminutes", 0)))
		return &futago.Schedule{Cron: strings.TrimSuffix(minutes, "/60") + " * * * *"}
	case 4:
		every, first := cmp.Or(e.number("everyXminutes_Interval", 0), e.number("everyXminutes", 0)), (max(hour, 0)*60+at)%dayMinutes
		if every < 1 || every > dayMinutes {
			c.fail("its interval must be between a minute and a day")
			break
		}
		if dayMinutes%every != 0 {
			c.approximate("its interval of %d minutes does not continue across midnight, but restarts at %s each day", every, clockText(first%every))
		}
		return &futago.Schedule{Every: futago.Duration(every) * minute, From: clockText(first % every)}
	default:
		c.fail("its scheduleType is unknown")
	}
	return &futago.Schedule{}
}

func (c *converter) fileKick(t *futago.Trigger, u *unit, kick *element) {
	e := kick.child("FileCheckData")
	t.File = &futago.TriggerFile{On: c.place(e.word("facilityId")), Path: joinPath(e.word("directory"), c.glob(e.raw("fileName")))}
	t.Limit = &futago.TriggerLimit{Sessions: 1000, Within: futago.Duration(time.Minute)}
	e.ignore("modifyType")
	switch e.within("eventType", 0, 0, 2) {
	case 1:
		c.fail("a trigger cannot watch for a deletion; use a file job with event: deleted")
	case 2:
		t.File.Changed = true
		c.approximate("a new file, and any change of time or size, start it")
	}
	if variableSyntax().MatchString(e.word("directory") + e.raw("fileName")) {
		c.fail("the path of a trigger cannot contain variables")
	}
	if id := kick.word("calId"); id != "" {
		t.Disabled = true
		c.leaveOut("its calendar %s, which a file trigger cannot have, so it is stored disabled; put the calendar on its jobs", id)
	}
	for name, value := range map[string]string{"FILENAME": "{{trigger.file}}", "DIRECTORY": e.word("directory")} {
		if v := u.variable(name); v != nil && v.Ask != "" {
			t.Start.Variables[name] = value
		}
	}
}
