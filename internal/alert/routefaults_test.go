package alert_test

import (
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestRoutesThatCanNeverSend(t *testing.T) {
	for fields, isRefused := range map[string]bool{
		"on: [SHOP], except: [{on: [SHOP, LAB]}]":                    true,
		"on: [SHOP], alerts: [disk], except: [{alerts: [disk]}]":     true,
		"labels: {team: db}, except: [{labels: {team: db}}]":         true,
		"alerts: [job-ended]":                                        true,
		"on: [SHOP, LAB], except: [{on: [SHOP]}]":                    false,
		"on: [SHOP], except: [{on: [SHOP], priorities: [warning]}]":  false,
		"on: [SHOP], except: [{on: [SHOP], variables: {rack: '7'}}]": false,
		"except: [{on: [SHOP]}]":                                     false,
		"alerts: [job-ended], priorities: [info]":                    false,
		"alerts: [job-ended, job-failed]":                            false,
	} {
		route, err := yamljson.ReadOne[alert.Route]([]byte("{name: r, channels: [ops], " + fields + "}"))
		if err != nil {
			t.Fatal(err)
		}
		if err := alert.Routes.CheckFaults(nil, &route); (err != nil) != isRefused {
			t.Errorf("%s: got %v", fields, err)
		}
	}
}
