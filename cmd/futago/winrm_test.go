package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/futago/futago/internal/run/winrm/winrmtest"
)

// cmdWindows starts a simulated Windows host on the port WINRM.
func cmdWindows(ts *testscript.TestScript, _ bool, _ []string) {
	samples := 0
	host := &winrmtest.Server{
		Run: func(p *winrmtest.Process) uint32 {
			fmt.Fprintln(p.Stdout, "ran", p.Line)
			if p.Line != "pause" {
				return 0
			}
			<-p.Interrupted
			return 0xC000013A
		},
		Query: func(wql string) []map[string]string {
			switch _, class, _ := strings.Cut(wql, "FROM Win32_"); class {
			case "OperatingSystem":
				return []map[string]string{{"Caption": "Simulated", "TotalVisibleMemorySize": "1000", "FreePhysicalMemory": "400"}}
			case "LogicalDisk WHERE DriveType = 3":
				return []map[string]string{{"DeviceID": "C:", "Size": "100", "FreeSpace": "5"}, {"DeviceID": "D:"}}
			case "PerfRawData_PerfOS_Processor WHERE Name = '_Total'":
				samples++
				return []map[string]string{{"PercentProcessorTime": fmt.Sprint(75 * samples), "Timestamp_Sys100NS": fmt.Sprint(100 * samples)}}
			case `Service WHERE Name = 'it\'s'`:
				return []map[string]string{{"Name": "it's", "State": "Stopped", "ExitCode": "1077"}}
			case "Service WHERE StartMode = 'Auto'":
				return []map[string]string{{"Name": "Spooler", "State": "Running"}}
			}
			return nil
		},
	}
	ts.Setenv("WINRM", fmt.Sprint(host.Start(ts.Value(testKey{}).(testing.TB)).WinRM.Port))
}
