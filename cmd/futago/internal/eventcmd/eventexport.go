package eventcmd

import (
	"encoding/csv"
	"fmt"
	"slices"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

// export writes every event of a search, oldest first. It ends with the newest at its start.
func (c *EventsCmd) export(e *cli.Env, q futago.EventQuery) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	explainMisses(e, cl, q, false)
	if q.Before == 0 {
		newest, err := cl.WithoutWarnings().Events(e.Ctx, futago.EventQuery{Limit: 1})
		if err != nil {
			return err
		}
		q.Before = slices.Max(append(eventIDs(newest.Events), newest.Next)) + 1
	}
	q.Ascending, q.Limit = true, futago.MaxPage
	for ; ; cl = cl.WithoutWarnings() { // each page has the same warnings
		page, notes, err := readPage(e.Ctx, cl, q, c.CSV || e.Global.Output != "json")
		if err == nil {
			err = c.writePage(e, page.Events, notes, q.After == 0)
		}
		if err != nil && q.After > 0 {
			return fmt.Errorf("the output is incomplete, and ends with event %d: %w", q.After, err)
		}
		if err != nil || page.Next == 0 {
			return err
		}
		q.After = page.Next
	}
}

func (c *EventsCmd) writePage(e *cli.Env, events []futago.Event, notes map[uint64]eventnote.View, isFirst bool) error {
	if !c.CSV && e.Global.Output == "json" {
		for i := range events {
			if err := cli.PrintRecord(e, events[i]); err != nil {
				return err
			}
		}
		return nil
	}
	if c.CSV {
		return writeEventsCSV(e, events, notes, isFirst)
	}
	t := aligned.NewWriter(e.Out)
	if isFirst {
		eventHeader(t)
	}
	for i := range events {
		n := notes[events[i].ID]
		applyNote(&events[i].Trap, n.Named, n.ConfirmedBy != "")
		eventRow(t, events[i])
	}
	return t.Flush()
}

func writeEventsCSV(e *cli.Env, events []futago.Event, notes map[uint64]eventnote.View, isFirst bool) error {
	if isFirst {
		fmt.Fprint(e.Out, trapview.CSVHeader)
	}
	rows := make([][]string, len(events))
	for i := range events {
		rows[i] = trapview.CSVRow(&events[i], notes[events[i].ID].Named)
	}
	out := csv.NewWriter(e.Out)
	out.UseCRLF = true
	return out.WriteAll(rows)
}
