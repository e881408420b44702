package jobcmd

import (
	"bufio"
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
)

func TestAnswer(t *testing.T) {
	normal := "normal"
	var out strings.Builder
	in := bufio.NewReader(strings.NewReader("\nx\n2027-02-30\n2027-01-31\r\n\nslow\nwell\n"))
	var got []string
	for _, v := range []futago.JobVariable{
		{Name: "DAY", Ask: "Which\x1b day", Type: futago.JobTypeDate}, {Name: "MODE", Ask: "Which mode", Value: &normal}, {Name: "HOW", Ask: "How", Choices: []string{"fast", "well"}},
	} {
		text, err := answer(t.Context(), in, &out, &v)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, text)
	}
	if d := cmp.Diff([]string{"2027-01-31", "", "well"}, got); d != "" {
		t.Error(d)
	}
	want := `Which␛ day: a date like 2027-01-31
DAY = It has no default: a value is required.
Which␛ day: a date like 2027-01-31
DAY = "x" is not a valid date; write numbers like "42" and dates like "2027-01-31"
Which␛ day: a date like 2027-01-31
DAY = "2027-02-30" is not a valid date; write numbers like "42" and dates like "2027-01-31"
Which␛ day: a date like 2027-01-31
DAY = Which mode [normal]
MODE = How: fast, well
HOW = "slow" cannot be chosen; use one of ["fast" "well"]
How: fast, well
HOW = `
	if d := cmp.Diff(want, out.String()); d != "" {
		t.Error(d)
	}
	if _, err := answer(t.Context(), in, &out, &futago.JobVariable{Name: "X", Ask: "x"}); futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("the end of the input: %v", err)
	}
	ctx, stop := context.WithCancel(t.Context())
	stop()
	r, w := io.Pipe()
	defer w.Close()
	if _, err := answer(ctx, bufio.NewReader(r), &out, &futago.JobVariable{Name: "X", Ask: "x"}); !errors.Is(err, context.Canceled) {
		t.Errorf("an interruption: %v", err)
	}
}
