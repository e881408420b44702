package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
)

const calendarsPath = "/api/v1/calendars"

// Named is the path of something that has a name, such as a calendar, a trigger or a queue.
type Named struct {
	Name string `path:"name" maxLength:"64" pattern:"^[A-Za-z0-9][A-Za-z0-9._@-]*$" patternDescription:"letters, digits and . _ @ -, a letter or digit first"`
}

func (a *API) calendarOperations(api huma.API) {
	tags := []string{"jobs"}
	type daysInput struct {
		Named
		Consistent
		Month string `query:"month" required:"true" pattern:"^[0-9]{4}-[0-9]{2}$" patternDescription:"a month like 2027-01" doc:"Which month." example:"2027-01"`
	}
	days := huma.Operation{
		OperationID: "list-calendar-days", Path: calendarsPath + "/{name}/days", Tags: tags, Summary: "The days of a month in a calendar",
		Description: "Operating hours, business days and holidays for each day of the month.",
	}
	errorsOf(&days, http.StatusNotFound)
	read(a, api, days, rest.Reads("calendars"), func(ctx context.Context, in *daysInput) (*body[[]futago.CalendarDay], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		var first futago.Date
		if err := first.UnmarshalText([]byte(in.Month + "-01")); err != nil {
			return nil, futago.Errorf(futago.CodeInvalid, "query.month: %q is not a valid month after 1970-01", in.Month).WithAction("write it like 2027-01")
		}
		list, err := a.o.Services.Calendars.CalendarMonth(ctx, in.Name, first)
		return &body[[]futago.CalendarDay]{list}, err
	})
}
