// Package revision brings the targets of a changed job in line with its new version. Start reading at [Load].
package revision
