package machine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// putCalendar checks the references alone, which others may have changed meanwhile. What
// the rules may say is the proposer's business, as with settings.
func (t *transaction) putCalendar(c *futago.Calendar) (refused *futago.Error, err error) {
	if c.Name == "" {
		return futago.Errorf(futago.CodeInvalid, "a calendar needs a name"), nil
	}
	all, err := t.tx.Calendars()
	if err != nil {
		return nil, err
	}
	needed := slices.Clone(c.Holidays)
	for i := 0; i < len(needed); i++ { // it grows on the way
		at := slices.IndexFunc(all, func(o futago.Calendar) bool { return o.Name == needed[i] })
		switch {
		case needed[i] == c.Name:
			return futago.Errorf(futago.CodeConflict, "calendar %q would refer to itself in the end", c.Name).WithAction("take one of the references out"), nil
		case at < 0:
			return futago.Errorf(futago.CodeConflict, "calendar %q does not exist", needed[i]).WithAction("make it first"), nil
		}
		for _, name := range all[at].Holidays {
			if !slices.Contains(needed, name) {
				needed = append(needed, name)
			}
		}
	}
	t.touch(resource.ClassCalendar)
	return nil, t.tx.PutCalendar(*c)
}

func (t *transaction) deleteCalendar(name string) (refused *futago.Error, err error) {
	all, err := t.tx.Calendars()
	if err != nil {
		return nil, err
	}
	var users []string
	for _, c := range all {
		if slices.Contains(c.Holidays, name) {
			users = append(users, c.Name)
		}
	}
	if len(users) > 0 {
		return futago.Errorf(futago.CodeConflict, "calendar %q has the holidays of %s", name, strings.Join(users, ", ")).WithAction("change that first"), nil
	}
	refused, err = t.startedBy(func(x *futago.Trigger) bool { return x.Schedule != nil && x.Schedule.Calendar == name }, fmt.Sprintf("calendar %q", name))
	if refused != nil || err != nil {
		return refused, err
	}
	had, err := t.tx.DeleteCalendar(name)
	if err == nil && !had {
		return futago.Errorf(futago.CodeNotFound, "calendar %q does not exist", name), nil
	}
	t.touch(resource.ClassCalendar)
	return nil, err
}
