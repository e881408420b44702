package prober

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/device/snmpagent"
)

type variables map[string]string

func (v variables) Get(oid string) (string, error) { return v[oid], nil }

func (variables) After(string, int) ([]snmpagent.Variable, error) { return nil, nil }

func (v variables) Walk(column string) (map[string]string, error) {
	rows := map[string]string{}
	for oid, text := range v {
		if index, found := strings.CutPrefix(oid, column+"."); found {
			rows[index] = text
		}
	}
	return rows, nil
}

func identified(t *testing.T, v variables) *host {
	h := &host{}
	if err := h.identify(t.Context(), &reader{Agent: v}, &device.Set{}); err != nil {
		t.Fatal(err)
	}
	return h
}

func TestPlatformWithoutSysServices(t *testing.T) {
	for answers, want := range map[[2]string]futago.Platform{
		{"9.1.1208", ""}: futago.PlatformNetwork, {"1182", "0"}: futago.PlatformNetwork,
		{"9.1.1348", "72"}: futago.PlatformOther, {"99.1", ""}: futago.PlatformOther, {"11.2.3.9.1", ""}: futago.PlatformOther,
	} {
		if got := identified(t, variables{sysObjectID: ".1.3.6.1.4.1." + answers[0], sysServices: answers[1]}).platform(); got != want {
			t.Errorf("%q: got %s, want %s", answers, got, want)
		}
	}
}
