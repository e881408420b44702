package machine

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

func TestApply_Calendars(t *testing.T) {
	m, twin := newMember(t, 0), newMember(t, 0)
	l := &testLog{t: t}
	put := func(name string, holidays ...string) command.Proposal {
		return &command.PutCalendar{Meta: l.meta(1), Calendar: futago.Calendar{
			Name: name, TimeZone: "Asia/Tokyo", Holidays: holidays, Rules: []futago.CalendarRule{{Days: []string{"business day"}}},
		}}
	}
	remove := func(name string) command.Proposal {
		return &command.DeleteCalendar{Meta: l.meta(1), Name: name}
	}
	for _, st := range []struct {
		name string
		p    command.Proposal
		want futago.Code
	}{
		{"no name", put(""), futago.CodeInvalid},
		{"of nothing", put("office", "japan"), futago.CodeConflict},
		{"of itself", put("office", "office"), futago.CodeConflict},
		{"first", put("japan"), ""},
		{"of another", put("office", "japan"), ""},
		{"further down", put("shop", "office", "japan"), ""},
		{"in a circle", put("japan", "shop"), futago.CodeConflict},
		{"again", put("shop", "office"), ""},
		{"delete what is used", remove("japan"), futago.CodeConflict},
		{"delete", remove("shop"), ""},
		{"delete again", remove("shop"), futago.CodeNotFound},
		{"no longer used", put("office"), ""},
		{"delete what was used", remove("japan"), ""},
	} {
		if r := m.apply(l.add(st.p))[0]; r.Code != st.want {
			t.Errorf("%s: %q (%s), want %q", st.name, r.Code, r.Message, st.want)
		}
		m.restart()
	}
	got, err := m.s.Calendars(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff([]futago.Calendar{put("office").(*command.PutCalendar).Calendar}, got); d != "" {
		t.Error(d)
	}
	twin.apply(l.entries...)
	same(t, m, twin)
}
