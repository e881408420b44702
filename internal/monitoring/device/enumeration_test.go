package device

import (
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestMeaningOfLabels(t *testing.T) {
	for label, want := range map[string]monitoring.Outcome{
		"failed": "failed", "fan-Failure": "failed", "deviceStateFailed": "failed", "PSUFault": "failed", "nonRecoverable": "failed", "notFunctioning": "failed",
		"degraded": "degraded", "failurePredicted": "degraded", "notPresent": "down", "ok": "", "normalTemperature": "", "noFault": "", "faultCleared": "", "on": "",
		"nonCritical": "neutral", "default": "neutral", "off": "neutral", "down": "neutral", "alarm": "neutral", "unknown": "neutral", "notReady": "neutral", "failover": "neutral",
	} {
		got, isKnown := meaningOf(label, "acmeFanStatus")
		if !isKnown {
			got = "neutral"
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", label, got, want)
		}
	}
	if _, isKnown := meaningOf("on", "acmeTempAlarm"); isKnown {
		t.Error("an alarm that is on is healthy")
	}
}

const acme = `ACME-MIB DEFINITIONS ::= BEGIN
acme OBJECT IDENTIFIER ::= { enterprises 32473 }
acmeFanStatus OBJECT-TYPE SYNTAX INTEGER { normal(1), off(2), failed(3) } MAX-ACCESS read-only ::= { acme 1 }
acmeFanAlarmState OBJECT-TYPE SYNTAX INTEGER { normal(1), failed(3) } MAX-ACCESS read-write ::= { acme 2 }
acmeLastPowerStatus OBJECT-TYPE SYNTAX INTEGER { normal(1), failed(3) } MAX-ACCESS read-only ::= { acme 3 }
acmeFantasyStatus OBJECT-TYPE SYNTAX INTEGER { normal(1), failed(3) } MAX-ACCESS read-only ::= { acme 4 }
acmeDiskFailed OBJECT-TYPE SYNTAX INTEGER { true(1), false(2) } MAX-ACCESS read-only ::= { acme 5 }
END`

func setWithMIB(t *testing.T, profiles string) *Set {
	t.Helper()
	modules, _, err := mib.Compile([]mib.File{{Name: "acme", Text: acme}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	list, err := yamljson.Read[Profile]([]byte(profiles))
	if err != nil {
		t.Fatal(err)
	}
	set := setOf(t, profiles)
	set.Use(NewMIBs(list, mib.NewTable(modules)))
	return set
}

func TestUploadedEnumerations(t *testing.T) {
	device := variables("E.32473.1.1=1; E.32473.1.2=3; E.32473.2.0=3; E.32473.3.0=3; E.32473.4.0=3; E.32473.5.0=1")
	const disk = "acmeDiskFailed failed [] the device reports the state true"
	for profiles, want := range map[string]string{
		"": "acmeFanStatus 1 [] the device reports the state normal; acmeFanStatus 2 failed [] the device reports the state failed; " + disk,
		`{name: acme, sensors: [{key: "Fan {index}", columns: {state: 1.3.6.1.4.1.32473.1}, when: state != "normal", state: {ok: {"off": idle}, warning: {failed: stopped}}}]}`: "Fan 2 degraded [] stopped; " + disk,
		"{name: mib-states, disabled: true}": "no-data",
	} {
		if got := read(t, &Reader{Table: Sensors, AllStates: true}, setWithMIB(t, profiles), device, noon); !strings.HasPrefix(got, want) {
			t.Errorf("%s:\ngot  %s\nwant %s", profiles, got, want)
		}
	}
	if got := read(t, &Reader{Table: Sensors}, setWithMIB(t, ""), device, noon); !strings.HasPrefix(got, "no-data") {
		t.Errorf("a monitor of an earlier template has %s", got)
	}
}

func TestShippedEnumerationsFollowTheRule(t *testing.T) {
	var oids []string
	for line := range strings.Lines(shippedTable) {
		e := enumerationIn(line)
		if _, isSensor := EnumerationOf(&mib.Object{Name: e.Name, OID: e.OID, Labels: e.Labels}); !isSensor || e.Line()+"\n" != line {
			t.Errorf("%s is no sensor any more; run mibstates", line)
		}
		oids = append(oids, e.OID)
	}
	if len(oids) < 1000 || !slices.IsSortedFunc(oids, CompareOIDs) {
		t.Errorf("the table has %d lines, or is not sorted", len(oids))
	}
}

func TestStatesThatDevicesKnow(t *testing.T) {
	const toner, printer = "M.43.11.1.1.6.1.1=Black; M.43.11.1.1.8.1.1=100; ", "M.25.3.5.1.1.1=1; M.25.3.2.1.5.1=5; M.25.3.5.1.2.1="
	for device, want := range map[string]string{
		"E.232.6.1.3.0=4":                                                       "System health failed [] failed",
		"E.232.6.1.3.0=3; E.232.6.2.6.7.1.9.0.1=4":                              "System health pending [] degraded; another sensor reports the fault; Fan 0.1 failed [] failed",
		"E.6574.2.1.1.2.1=Disk 2; E.6574.2.1.1.5.1=1; E.6574.2.1.1.13.1=4":      "Disk 2 failed [] failing",
		"M.33.1.4.1.0=5; M.33.1.7.3.0=5; M.33.1.3.3.1.3.1=0":                    "Output source failed [] on battery; Input 1 [volts=0]; Self-test [] in progress",
		"M.33.1.4.1.0=3; M.33.1.7.3.0=3":                                        "Output source [] normal; Self-test degraded [] the last self-test failed",
		"E.318.1.1.1.4.1.1.0=3; E.318.1.1.1.7.2.3.0=4":                          "Output [] battery test; Self-test [] in progress",
		"E.318.1.1.1.4.1.1.0=3; E.318.1.1.1.4.2.3.0=30; E.318.1.1.1.2.2.1.0=90": "Battery [charge_percent=90]; Output failed [load_percent=30] on battery; the charge is 90%; the load is 30%",
		toner + "M.43.11.1.1.9.1.1=2":                                           "Black degraded [level_percent=2] low; the level is 2%",
		toner + "M.43.11.1.1.9.1.1=-2":                                          "Black [] the printer does not know the level",
		toner + "M.43.11.1.1.9.1.1=-3":                                          "Black [] available",
		toner + "M.43.11.1.1.9.1.1=0; M.43.11.1.1.4.1.1=4":                      "Black degraded [level_percent=0] full; the level is 0%",
		printer + "40 00":                                                       "Printer 1 degraded [] no paper",
		printer + "01":                                                          "Printer 1 failed [] down",
		"E.9.5.1.2.9.0=4":                                                       "chassisFanStatus failed [] the device reports the state majorFault",
	} {
		if got := read(t, &Reader{Table: Sensors, AllStates: true}, setOf(t, ""), variables(device), noon); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", device, got, want)
		}
	}
}

func TestStackListsItsChassis(t *testing.T) {
	device := variables("M.1.3.0=360000; M.47.1.1.1.1.5.1=3; M.47.1.1.1.1.11.1=S1; M.47.1.1.1.1.5.2=7; M.47.1.1.1.1.11.2=fan; M.47.1.1.1.1.5.3=3; M.47.1.1.1.1.11.3=S2")
	r, err := (&Reader{Table: System}).Read(t.Context(), setOf(t, ""), device, noon)
	if err != nil || !slices.Equal(r[0].Chassis, []string{"S1", "S2"}) {
		t.Errorf("got %+v, %v", r, err)
	}
}

func TestAlarmTableOfAUPS(t *testing.T) {
	const alarms = "M.33.1.4.1.0=3; M.33.1.6.1.0=2; M.33.1.6.2.1.2.4=.1.3.6.1.2.1.33.1.6.3.8; M.33.1.6.2.1.2.7=1.3.6.1.2.1.33.1.6.3.16"
	for device, want := range map[string]string{
		"M.33.1.4.1.0=5; M.33.1.7.3.0=5; M.33.1.6.1.0=2": "Output source [] battery test; Self-test [] in progress",
		alarms: "Output source [] normal; Overload alarm failed [] the UPS is overloaded; Fan alarm degraded [] a fan has failed; " +
			"Alarms pending [] the UPS reports an alarm; another sensor reports the fault",
	} {
		items := strings.Split(read(t, &Reader{Table: Sensors, AllStates: true}, setOf(t, ""), variables(device), noon), "; ")
		items = slices.DeleteFunc(items, func(item string) bool { return strings.HasSuffix(item, " [] none") })
		if got := strings.Join(items, "; "); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", device, got, want)
		}
	}
}
