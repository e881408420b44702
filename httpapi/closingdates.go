package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
)

// These query parameters close dates in the change that stores a calendar.
const (
	closeDates = "close"
	closeNote  = "close_note"
)

// maxClosedDates bounds the dates of one request.
const maxClosedDates = 100

// closingDates lets the setter of a calendar add the rules that close some dates.
func closingDates(plain setter) setter {
	s := plain
	s.choices = []*huma.Param{
		{
			Name: closeDates, Schema: &huma.Schema{Type: huma.TypeString},
			Description: "Also close up to 100 dates, such as 2027-05-03,2027-05-04. Each loses its own hours and its night. The night of the day before stays.",
		},
		{Name: closeNote, Schema: &huma.Schema{Type: huma.TypeString}, Description: "The note of those dates."},
	}
	s.write = func(ctx context.Context, w write, doc json.RawMessage) (reply shown, _ error) {
		if optionOf(ctx, closeDates) == "" {
			return plain.write(ctx, w, doc)
		}
		dates, err := parseClosedDates(optionOf(ctx, closeDates))
		if err != nil {
			return reply, err
		}
		err = w.to.Objects.InTurn(ctx, w.who, func(ctx context.Context) error {
			closed, err := w.withClosedDates(ctx, doc, dates, optionOf(ctx, closeNote))
			if err != nil {
				return err
			}
			reply, err = plain.write(ctx, w, closed)
			return err
		})
		return reply, err
	}
	return s
}

func parseClosedDates(text string) ([]futago.Date, error) {
	texts := strings.SplitN(text, ",", maxClosedDates+1)
	if len(texts) > maxClosedDates {
		return nil, invalid("query."+closeDates, futago.Errorf(futago.CodeInvalid, "the limit is %d", maxClosedDates))
	}
	dates := make([]futago.Date, len(texts))
	for i := range texts {
		if err := dates[i].UnmarshalText([]byte(cmp.Or(texts[i], ","))); err != nil {
			return nil, invalid("query."+closeDates, err)
		}
	}
	return dates, nil
}

// withClosedDates returns a calendar's document with the rules that close some dates.
func (w write) withClosedDates(ctx context.Context, doc json.RawMessage, dates []futago.Date, note string) (json.RawMessage, error) {
	var draft futago.Calendar
	if err := json.Unmarshal(doc, &draft); err != nil {
		return nil, invalid("body", err)
	}
	stored, err := w.o.Services.Calendars.Calendars(ctx)
	if err != nil {
		return nil, err
	}
	list := make([]futago.Calendar, 0, len(stored)+1)
	for i := range stored {
		list = append(list, stored[i].Calendar)
	}
	if draft.Rules, err = calendar.CloseDates(draft, list, dates, note); err != nil {
		return nil, err
	}
	return json.Marshal(draft)
}
