package main

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"time"
)

const startRuns = 51

// startTime returns the median time of the command that does nothing but start.
func startTime(bin string) (time.Duration, error) {
	var times []time.Duration
	for range startRuns {
		began := time.Now()
		err := exec.CommandContext(context.Background(), bin, "version").Run()
		if err != nil {
			return 0, fmt.Errorf("%s version: %w", bin, err)
		}
		times = append(times, time.Since(began))
	}
	slices.Sort(times)
	return times[startRuns/2], nil
}
