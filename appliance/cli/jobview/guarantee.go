package jobview

import (
	"seikan/engine/plan"
)

// GuaranteeText returns the delivery guarantee of a plan with its reason.
func GuaranteeText(d plan.Delivery) string {
	switch {
	case d.Unverified:
		return d.Reason
	case d.ExactlyOnce:
		return "exactly-once: " + d.Reason
	}
	return "at-least-once: " + d.Reason
}
