// Package unattended tests Seikan with the programs that start and watch its jobs: a real Prometheus with the shipped rules and
// dashboard, and a real Airflow with the example of the manual. It has only tests, which run in the stage processes.
package unattended
