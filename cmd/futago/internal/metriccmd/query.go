package metriccmd

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/text/aligned"
)

// queryTimeout outlasts the manager's limits: 5 s in the queue and 20 s of evaluation.
const queryTimeout = 27 * time.Second

type QueryCmd struct {
	Expression string `arg:"" help:"PromQL, such as 'topk(5, disk_used_percent)'."`
	At         string `help:"Evaluate it at this time, or this long ago, such as 2h. Default: now."`
}

// promData is the data of Prometheus's reply to an instant query.
type promData struct {
	ResultType string          `json:"resultType"`
	Result     json.RawMessage `json:"result"`
}

// promSample is Unix time as a number, and a value as a string.
type promSample [2]json.RawMessage

type promSeries struct {
	Metric map[string]string `json:"metric"`
	Value  promSample        `json:"value"`
	Values []promSample      `json:"values"`
}

// Run prints a line for each sample.
func (c *QueryCmd) Run(e *cli.Env) error {
	at, err := cli.ParseTime(c.At, time.Now())
	if err != nil {
		return err
	}
	e.Timeout = queryTimeout
	var series []promSeries
	return cli.Call(e, func(cl *client.Client, out *promData) error {
		params := url.Values{"query": {c.Expression}}
		if !at.IsZero() {
			params.Set("time", at.Format(time.RFC3339Nano))
		}
		reply := struct{ Data *promData }{out}
		if err := cl.Get(e.Ctx, "/prometheus/api/v1/query", params, &reply); err != nil {
			return err
		}
		if out.ResultType == "vector" || out.ResultType == "matrix" {
			return json.Unmarshal(out.Result, &series)
		}
		series = make([]promSeries, 1)
		return json.Unmarshal(out.Result, &series[0].Value)
	}, func(t *aligned.Writer, _ promData) { printSeries(t, series) })
}

func printSeries(t *aligned.Writer, series []promSeries) {
	if len(series) == 0 {
		cli.Row(t, "No series matches.")
		return
	}
	cli.Row(t, "SERIES", cli.Zoned("TIME"), "VALUE")
	for _, s := range series {
		if s.Value[0] != nil {
			s.Values = []promSample{s.Value}
		}
		for _, sample := range s.Values {
			var seconds float64
			var value string
			_, _ = json.Unmarshal(sample[0], &seconds), json.Unmarshal(sample[1], &value) // the manager wrote them
			cli.Row(t, cli.Printable(s.name()), time.Unix(int64(seconds), 0).Local().Format(time.DateTime), cli.Printable(value))
		}
	}
}

// name is the series as a selector.
func (s promSeries) name() string {
	var labels []string
	for _, label := range slices.Sorted(maps.Keys(s.Metric)) {
		if label != "__name__" {
			labels = append(labels, label+"="+strconv.Quote(s.Metric[label]))
		}
	}
	return fmt.Sprintf("%s{%s}", s.Metric["__name__"], strings.Join(labels, ", "))
}
