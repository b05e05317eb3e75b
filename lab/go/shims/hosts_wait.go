package k8s

import (
	"os"
	"time"
)

// labWaitForHosts gives Talos time to write /etc/hosts from a new machine config. Virtual machines keep Talos' own timing.
func labWaitForHosts() {
	if os.Getenv("PLATFORM") == "container" {
		time.Sleep(time.Second)
	}
}
