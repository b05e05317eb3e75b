package partition

import (
	"errors"
	"syscall"
	"time"
)

// labRetryWhileBusy gives up after about a minute, so a partition that is really in use still fails.
func labRetryWhileBusy(write func() error, log func(string, ...any)) error {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(130 * time.Millisecond) {
		err := write()
		if !errors.Is(err, syscall.EBUSY) || time.Now().After(deadline) {
			return err
		}

		log("the partition is busy, trying again")
	}
}
