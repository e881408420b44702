// Command testreport reads logs of go test -json for integration/test.sh.
//
// Given a log, and optionally the log of its reruns, it lists failures, reruns and
// skips, and closes with a count. It also fails when a test was skipped that no tier
// would run.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
)

type options struct {
	follow, again, plan bool
	long, strict        bool
	stalls              int
	quick, only         string
}

func main() {
	var o options
	flag.BoolVar(&o.follow, "follow", false, "print failures and package times from standard input as they arrive")
	flag.BoolVar(&o.again, "again", false, "print the package and pattern of each test to rerun")
	flag.IntVar(&o.stalls, "stalls", 0, "print the machine's stalls as a log, while the process with this `ID` exists")
	flag.BoolVar(&o.strict, "strict", false, "fail a test that needed a rerun, unless stalls explain that")
	flag.BoolVar(&o.plan, "plan", false, "print the packages and patterns of the tests that the -quick log left to this tier")
	flag.BoolVar(&o.long, "long", false, "this is the long tier, and not the lab tier")
	flag.StringVar(&o.quick, "quick", "", "require a result for every test that this `log` left to this tier")
	flag.StringVar(&o.only, "only", "", "keep only the lab tests that this `file` lists")
	flag.Parse()
	code, err := run(o, flag.Args(), os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func run(o options, files []string, out io.Writer) (int, error) {
	if o.follow {
		_, err := read(os.Stdin, out)
		return 0, err
	}
	if o.stalls != 0 {
		return 0, logStalls(o.stalls, out)
	}
	if (len(files) == 0 && !o.plan) || len(files) > 2 {
		return 1, errors.New("usage: testreport [flags] LOG [RERUN-LOG]")
	}
	files = append(files, "", "")
	r, err := load(files[0])
	rerun, rerunErr := load(files[1])
	quick, quickErr := load(o.quick)
	if err := errors.Join(err, rerunErr, quickErr); err != nil {
		return 1, err
	}
	if o.only != "" {
		list, err := os.ReadFile(o.only)
		if err != nil {
			return 1, err
		}
		if err := quick.keepListed(string(list)); err != nil {
			return 1, fmt.Errorf("%s: %w", o.only, err)
		}
	}
	switch {
	case o.again:
		r.planReruns(out)
	case o.plan && o.long:
		quick.planLong(out)
	case o.plan:
		quick.planLab(out)
	default:
		expected := quick.deferred
		if o.long {
			expected = quick.long
		}
		r.expect(expected, out)
		r.settle(rerun, o.strict, out)
		return r.report(out), nil
	}
	return 0, nil
}

// load reads a log. An empty path gives empty results.
func load(path string) (*results, error) {
	if path == "" {
		return &results{}, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return read(f, io.Discard)
}
