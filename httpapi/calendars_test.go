package httpapi_test

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

func (f *fake) Calendars(context.Context) (list []futago.CalendarState, _ error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(f.calendars)) {
		list = append(list, futago.CalendarState{Calendar: f.calendars[name], Operates: true, ChangesAt: at})
	}
	return list, nil
}

func (f *fake) Calendar(_ context.Context, name string) (futago.Calendar, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	c, ok := f.calendars[name]
	if !ok {
		return c, futago.Errorf(futago.CodeNotFound, "calendar %q does not exist", name)
	}
	return c, nil
}

func (f *fake) CalendarMonth(ctx context.Context, name string, of futago.Date) ([]futago.CalendarDay, error) {
	_, err := f.Calendar(ctx, name)
	return []futago.CalendarDay{{Date: of, Business: true, Hours: []string{"09:00-17:00"}}}, err
}

func TestCalendars(t *testing.T) {
	s := newServer(t)
	const path = "/api/v1/calendars"
	if a := s.get(t, path); strings.TrimSpace(string(a.body)) != "[]" {
		t.Errorf("none are %s", a.body)
	}
	const office = `{"name":"office","time_zone":"Asia/Tokyo","until":"2027-12-31","holidays":["japan"],"rules":[{"days":["business day"],"hours":["09:00-17:00"]}]}`
	wantStatus(t, s.admin(t, http.MethodPut, path+"/office", office), http.StatusOK)
	got := s.get(t, path+"/office")
	if d := cmp.Diff(office, strings.TrimSpace(string(got.body))); d != "" {
		t.Errorf("it does not come back as it was sent: %s", d)
	}
	list := decode[[]futago.CalendarState](t, s.get(t, path+"?consistency=strong"))
	if len(list) != 1 || list[0].Name != "office" || !list[0].Operates || !list[0].ChangesAt.Equal(at) || s.fake.verified != 1 {
		t.Errorf("got %+v", list)
	}
	days := decode[[]futago.CalendarDay](t, s.get(t, path+"/office/days?month=2027-02"))
	if len(days) != 1 || days[0].Date.String() != "2027-02-01" {
		t.Errorf("got %+v", days)
	}
	for what, a := range map[string]answer{
		"query.month":             s.get(t, path+"/office/days"),
		"a month like 2027-01":    s.get(t, path+"/office/days?month=1"),
		"not a valid month":       s.get(t, path+"/office/days?month=2027-13"),
		`from "home" in the path`: s.admin(t, http.MethodPut, path+"/home", office),
		"a letter or digit first": s.admin(t, http.MethodPut, path+"/-", office),
		"body.until":              s.admin(t, http.MethodPut, path+"/office", strings.Replace(office, "12-31", "12-32", 1)),
		"body.rules[0].day":       s.admin(t, http.MethodPut, path+"/office", strings.Replace(office, `"days"`, `"day"`, 1)),
	} {
		if p := wantProblem(t, a, http.StatusUnprocessableEntity, futago.CodeInvalid); !strings.Contains(p.Detail, what) {
			t.Errorf("got %q, want %q", p.Detail, what)
		}
	}
	wantStatus(t, s.admin(t, http.MethodDelete, path+"/office", ""), http.StatusNoContent)
	for _, missing := range []string{"/office", "/office/days?month=2027-01"} {
		wantProblem(t, s.get(t, path+missing), http.StatusNotFound, futago.CodeNotFound)
	}
	wantProblem(t, s.admin(t, http.MethodDelete, path+"/office", ""), http.StatusNotFound, futago.CodeNotFound)
}

// GetObject knows only calendars.
func (f *fake) GetObject(ctx context.Context, k resource.Kind, name string) (resource.Object, error) {
	if k != kinds.Calendars {
		return f.Empty.GetObject(ctx, k, name)
	}
	c, err := f.Calendar(ctx, name)
	if err != nil {
		return resource.Object{}, err
	}
	doc, err := json.Marshal(c)
	return resource.Object{Name: name, Revision: resource.Revision(doc), Value: doc}, err
}

// ChangeObjects sets or removes one calendar.
func (f *fake) ChangeObjects(ctx context.Context, a service.Actor, k resource.Kind, change resource.Change) ([]resource.Object, error) {
	if change.Remove != "" {
		if _, err := f.Calendar(ctx, change.Remove); err != nil {
			return nil, err
		}
		return nil, f.propose(ctx, a, func() error { delete(f.calendars, change.Remove); return nil })
	}
	var c futago.Calendar
	if err := json.Unmarshal(change.Set[0], &c); err != nil {
		return nil, err
	}
	if err := f.propose(ctx, a, func() error { f.calendars[c.Name] = c; return nil }); err != nil {
		return nil, err
	}
	o, err := f.GetObject(ctx, k, c.Name)
	return []resource.Object{o}, err
}
