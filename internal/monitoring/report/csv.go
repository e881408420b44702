package report

import (
	"bytes"
	"encoding/csv"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/text/textfile"
)

// CSV returns the rows as a file.
func (a Availability) CSV() []byte {
	rows := make([][]string, len(a.Rows))
	for i, r := range a.Rows {
		rows[i] = []string{
			textfile.Protect(string(r.Scope)), textfile.Protect(string(r.Node)), textfile.Protect(r.Monitor), strconv.Itoa(r.Nodes), Decimal(r.Available), Decimal(r.WhenMeasured),
			Decimal(&r.Up), Decimal(&r.Down), Decimal(&r.Maintenance), Decimal(&r.NoData), Decimal(&r.NotMonitored), strconv.Itoa(r.Outages), strconv.FormatBool(a.Estimated),
		}
	}
	return a.file("scope,node,monitor,nodes,available_percent,when_measured_percent,up_seconds,down_seconds,maintenance_seconds,no_data_seconds,not_monitored_seconds,outages,estimated", rows)
}

// CSV returns the rows as a file.
func (j Jobs) CSV() []byte {
	rows := make([][]string, len(j.Rows))
	for i, r := range j.Rows {
		rows[i] = []string{
			textfile.Protect(string(r.Unit)), strconv.Itoa(r.Sessions), strconv.Itoa(r.Succeeded), strconv.Itoa(r.Warned), strconv.Itoa(r.Failed),
			strconv.Itoa(r.NotRun), strconv.Itoa(r.Open), Decimal(r.Success), Decimal(r.Median), Decimal(r.Longest),
			strconv.Itoa(r.AtOnce), strconv.Itoa(r.Repaired), strconv.Itoa(r.NotRepaired),
		}
	}
	return j.file("unit,sessions,succeeded,warned,failed,not_run,open,success_percent,median_seconds,longest_seconds,at_once,repaired,not_repaired", rows)
}

// file adds the period to each row. Excel needs the byte order mark to read UTF-8.
func (p Period) file(header string, rows [][]string) []byte {
	out := bytes.NewBufferString("\ufeff")
	all := [][]string{strings.Split(header+",from,to", ",")}
	for _, row := range rows {
		all = append(all, append(row, p.From.Format(time.RFC3339), p.To.Format(time.RFC3339)))
	}
	w := csv.NewWriter(out)
	w.UseCRLF = true
	_ = w.WriteAll(all) // a buffer never fails
	return out.Bytes()
}
