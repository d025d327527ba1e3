# Which test runs each command in the docs. test_every_command.py checks that none is missing.

# Pages, or their `##` sections, that a test follows step by step. Only `make drills` runs drills.py.
followed:
  README.md#Test Helm charts: tests/docs/test_readme.py::test_a_chart_is_created_and_checked_by_what_pip_installs
  docs/chartproof/existing-chart/README.md: tests/docs/test_examples.py::test_snapshots_are_added_to_an_existing_chart
  README.md#Install: tests/docs/test_readme.py::test_install_gives_workers_and_a_folder_beside_the_chart
  README.md#Run a service: tests/cluster/test_pages.py::test_readme_installs_the_chart_and_tests_it
  README.md#Try the chart: tests/cluster/test_pages.py::test_readme_installs_the_chart_and_tests_it
  chart/README.md: tests/cluster/test_pages.py::test_the_charts_own_page_leads_from_a_registry_to_nothing_left
  tools/chartproof/cli/scaffold/templates/project/chart/README.md: tests/cluster/test_new_chart.py::installed
  docs/chartproof/ci.md: tests/docs/test_ci_page.py::test_commands_of_the_pages_pass_on_a_new_repository
  docs/chartproof/repositories.md: tests/docs/test_ci_page.py::test_commands_of_the_pages_pass_on_a_new_repository
  docs/chartproof/coverage.md: tests/chartproof/testing/coverage/test_command.py::test_the_page_shows_what_its_command_prints
  docs/chartproof/diff.md#An example: tests/docs/test_followed.py::test_judging_an_upgrade
  docs/chartproof/documenting.md: tests/docs/test_followed.py::test_documenting_a_chart
  docs/chart/from-bitnami.md: tests/cluster/test_migrating.py::test_messages_queues_and_users_come_along_in_order
  docs/chartproof/from-helm-unittest.md: tests/docs/test_followed.py::test_coming_from_helm_unittest
  docs/chartproof/from-render-chart.md: tests/docs/test_followed.py::test_coming_from_a_render_chart
  docs/chart/converter.md: tests/docs/test_followed.py::test_converting_values_and_definitions
  docs/chart/operating.md: tests/cluster/test_pages.py::test_a_running_release_is_scaled_its_queue_renamed_and_its_password_rotated
  docs/chart/reconciler.md: tests/cluster/test_pages.py::test_the_reconcilers_log_and_doctor_show_a_healthy_release
  docs/chart/runbooks.md: tests/cluster/drills.py::test_lost_volume_is_replaced_under_traffic
  docs/chart/backup.md#Back up the brokers: tests/cluster/drills.py::test_backup_is_restored_into_a_new_cluster
  docs/chart/backup.md#Restore the brokers: tests/cluster/drills.py::test_backup_is_restored_into_a_new_cluster
  docs/chart/subchart.md: tests/cluster/test_subchart.py::test_swap_from_bitnami_needs_consent_and_helm_test_shows_the_warnings
  docs/chartproof/new.md: tests/docs/test_followed.py::test_beginning_a_chart
  docs/chart/verifying.md: tests/chartproof/ci/test_signed_release.py::test_release_verifies_and_installs_as_documented_until_it_is_tampered_with
  docs/chartproof/publishing.md#Package: tests/docs/test_publishing_page.py::test_the_page_leads_where_it_says
  docs/chartproof/publishing.md#Sign and verify: tests/docs/test_publishing_page.py::test_the_page_leads_where_it_says
  docs/chartproof/publishing.md#Publish to a folder: tests/docs/test_publishing_page.py::test_the_page_leads_where_it_says
  docs/chartproof/publishing.md#Publish to a branch: tests/docs/test_publishing_page.py::test_the_page_leads_where_it_says
  docs/chartproof/publishing.md#Publish to a registry: tests/docs/test_publishing_page.py::test_the_page_leads_where_it_says
  docs/chartproof/publishing.md#Find and verify: tests/docs/test_publishing_page.py::test_the_page_leads_where_it_says
  docs/chartproof/publishing.md#Install and upgrade: tests/cluster/test_published.py::test_the_pages_install_and_upgrade_work
  docs/workers/tutorial.md#1. Install: tests/docs/test_tutorial.py::test_first_step_installs_what_the_others_take
  docs/workers/tutorial.md#2. Write the service: tests/docs/test_tutorial.py::test_first_module_is_checked_run_and_tested
  docs/workers/tutorial.md#3. Run it: tests/docs/test_tutorial.py::test_first_module_is_checked_run_and_tested
  docs/workers/tutorial.md#4. Test it: tests/docs/test_tutorial.py::test_first_module_is_checked_run_and_tested
  docs/workers/tutorial.md#5. Deploy it: tests/cluster/test_tutorial.py::test_tutorial_app_runs_from_its_files_and_then_from_its_image
  docs/workers/tutorial.md#6. Add a web API and a database: tests/cluster/test_tutorial.py::test_tutorial_app_runs_from_its_files_and_then_from_its_image
  docs/workers/tutorial.md#7. Change it: tests/cluster/test_tutorial.py::test_tutorial_app_runs_from_its_files_and_then_from_its_image
  docs/workers/tutorial.md#8. Build an image for production: tests/cluster/test_tutorial.py::test_tutorial_app_runs_from_its_files_and_then_from_its_image
  docs/workers/guide.md#A function as a worker: tests/docs/test_workers_page.py::test_the_page_leads_from_a_function_to_its_dead_letters
  docs/workers/guide.md#Test a function or a source: tests/docs/test_workers_page.py::test_the_page_leads_from_a_function_to_its_dead_letters
  docs/workers/guide.md#Run on your own broker: tests/docs/test_workers_page.py::test_the_page_leads_from_a_function_to_its_dead_letters
  docs/workers/guide.md#Batches: tests/docs/test_workers_page.py::test_the_page_leads_from_a_function_to_its_dead_letters
  docs/workers/guide.md#Duplicates: tests/docs/test_workers_page.py::test_the_page_leads_from_a_function_to_its_dead_letters

# Commands that no test runs, and why.
excused:
  kubectl exec POD -- workers dump orders - > orders.dump: needs a pod whose user has the management tag; test_dump.py runs it through a pipe
  kubectl exec -i POD -- workers load - orders < orders.dump: needs that dump; test_dump.py runs it through a pipe
  docker run --detach --rm --publish 127.0.0.1:5672:5672 rabbitmq:4.3: needs Docker and Docker Hub
  docker build --tag rabbitmq-workers ../rabbitmq-workers/apps: needs Docker and Docker Hub
  docker build --push --tag registry.example.com/shop:v1 .: needs Docker; the tutorial's test builds this Dockerfile with buildah

# Single commands. The test fills in placeholders such as NAME.
run:
  workers run shop:app: tests/rabbitmq_workers/app/test_service.py::test_each_queue_has_its_own_handler_options_and_metrics
  chartproof lint chart --crds crds: tests/chartproof/lint/refusals/test_custom_resources.py::test_crds_option_checks_the_kind_and_follows_edits
  chartproof lint chart --server staging: tests/cluster/test_api_server.py::test_dry_run_reports_only_the_real_fault_and_changes_nothing
  chartproof lint --explain ID: tests/chartproof/cli/test_cli.py::test_lint_explains_a_rule_without_a_chart
  pytest chart/ci: tests/docs/test_snapshots_page.py::test_its_commands_find_all_as_approved
  pytest chart/ci/<case>-values.yaml: tests/docs/test_snapshots_page.py::test_its_commands_find_all_as_approved
  pytest chart/chartproof.yaml: tests/docs/test_snapshots_page.py::test_its_commands_find_all_as_approved
  pytest chart --snapshot-update: tests/docs/test_snapshots_page.py::test_its_commands_find_all_as_approved
  python -m tests.benchmarks.survey FOLDER... --keep FINDINGS: tests/docs/test_every_command.py::test_a_module_that_python_runs_is_there
  python -m tests.benchmarks.upgrades CLONE:PATH:PREFIX... --keep VERDICTS: tests/docs/test_every_command.py::test_a_module_that_python_runs_is_there
  python -m tests.benchmarks.documentation FOLDER... --rows: tests/docs/test_every_command.py::test_a_module_that_python_runs_is_there
  make up: tests/cluster/test_up.py::brought
  make status: tests/cluster/test_up.py::test_status_shows_every_pod_ready
  make logs ARGS=consumer: tests/devcluster/test_processes.py::test_unprivileged_release_survives_failures_and_down_leaves_nothing
  make up ARGS=--help: tests/docs/test_make.py::test_make_up_passes_args_to_devcluster
  make up ARGS="--set producer.rate=5": tests/cluster/test_up.py::test_make_up_upgrades_what_is_there
  make up ARGS="--context NAME": tests/cluster/test_up.py::test_up_restarts_a_killed_cluster_explains_a_failed_rollout_and_mends_it
  make up ARGS="--build FOLDER": tests/cluster/test_up.py::test_extended_image_runs_in_a_release_without_producer_and_down_removes_only_that
  make up KUBERNETES_VERSION=1.29.4: tests/devcluster/test_node_files.py::test_cluster_keeps_its_version_and_refuses_another
  make down: tests/cluster/test_up.py::layout
  chartproof render: tests/chartproof/cli/test_cli.py::test_render_prints_the_manifests_and_nothing_else
  make help: tests/docs/test_make.py::test_make_help_lists_the_commands
  make test: tests/docs/test_make.py::test_make_test_runs_lint_and_every_test_that_is_not_slow
  make test-all: tests/docs/test_make.py::test_make_test_all_runs_lint_and_the_tests_of_code_and_cluster
  make docs: tests/docs/test_make.py::test_make_docs_writes_what_other_tests_compare
  make soak-workers SECONDS=600 SEED=1: tests/docs/test_make.py::test_make_soak_workers_loses_nothing_in_a_few_seconds
  make chaos SECONDS=600 SEED=1: tests/docs/test_make.py::test_a_program_is_where_make_runs_it
  make bench-sizing: tests/docs/test_make.py::test_a_program_is_where_make_runs_it
  make drills: tests/docs/test_make.py::test_make_runs_what_is_named
  make faults: tests/docs/test_make.py::test_make_runs_what_is_named
  make bench-tools: tests/docs/test_make.py::test_a_program_is_where_make_runs_it
  make bench-bad-deploy: tests/docs/test_make.py::test_a_program_is_where_make_runs_it
  make bench-reconciler: tests/docs/test_make.py::test_a_program_is_where_make_runs_it
  make bench-move: tests/docs/test_make.py::test_a_program_is_where_make_runs_it
  make bench-workers: tests/docs/test_make.py::test_a_program_is_where_make_runs_it
  pip install ./apps: tests/docs/test_apps_page.py::test_what_pip_installs_is_all_that_the_workers_need_and_their_spans
  pip install opentelemetry-distro: tests/docs/test_apps_page.py::test_what_pip_installs_is_all_that_the_workers_need_and_their_spans
  opentelemetry-instrument workers run: tests/docs/test_apps_page.py::test_what_pip_installs_is_all_that_the_workers_need_and_their_spans
  workers run --help: tests/docs/test_apps_page.py::test_what_pip_installs_is_all_that_the_workers_need_and_their_spans
  export MQ_URL=amqp://guest:guest@localhost:5672/ MQ_QUEUE=test: tests/docs/test_apps_page.py::test_what_is_produced_is_consumed
  workers produce: tests/docs/test_apps_page.py::test_what_is_produced_is_consumed
  workers run: tests/docs/test_apps_page.py::test_what_is_produced_is_consumed
  workers wait: tests/docs/test_apps_page.py::test_what_is_produced_is_consumed
  workers move: tests/rabbitmq_workers/cli/transfer/test_move.py::test_all_queues_move_in_order_and_are_counted
  workers dump orders orders.dump: tests/rabbitmq_workers/cli/transfer/test_dump.py::test_quorum_queue_dumped_twice_and_loaded_keeps_bytes_and_order
  workers load orders.dump orders: tests/rabbitmq_workers/cli/transfer/test_dump.py::test_quorum_queue_dumped_twice_and_loaded_keeps_bytes_and_order
  PYTHONPATH=. MQ_HANDLER=orders:handle workers run: tests/docs/test_apps_page.py::test_a_handler_of_ones_own_is_checked_and_run
  "workers check orders:handle --body '{}'": tests/docs/test_apps_page.py::test_a_handler_of_ones_own_is_checked_and_run
  helm install demo chart -f chart/profiles/ha.yaml -f my-values.yaml: tests/cluster/production/conftest.py::target
  helm test --logs: tests/cluster/production/test_profile.py::test_helm_3_tests_it_behind_policies_and_kubectl_has_the_lines
  helm create: tests/docs/test_words_of_helm.py::test_a_chart_that_helm_begins_has_no_fault
  helm dependency build: tests/docs/test_words_of_helm.py::test_a_chart_that_lacks_what_it_depends_on_is_whole_once_helm_has_built_it
  helm pull --untar: tests/docs/test_words_of_helm.py::test_the_profiles_are_beside_the_templates_of_a_chart_that_was_pulled
  helm push: tests/chartproof/publish/test_registry.py::test_pushed_manifest_equals_that_of_helm_push
  helm verify: tests/chartproof/publish/test_provenance.py::test_signed_archive_is_verified_by_both_helms_and_chartproof
  helm unittest chart: tests/docs/test_followed.py::test_coming_from_helm_unittest
  kubectl exec deploy/demo-rabbitmq-workers-consumer -- workers dead list test: tests/cluster/test_pages.py::test_dead_letters_are_moved_back_once_the_handler_is_mended
  kubectl exec deploy/demo-rabbitmq-workers-consumer -- workers dead redrive test: tests/cluster/test_pages.py::test_dead_letters_are_moved_back_once_the_handler_is_mended
  helm rollback: tests/cluster/test_reconciler.py::test_rollback_to_an_older_rabbitmq_is_refused_and_has_a_way_out
  kubectl rollout restart: tests/cluster/test_pages.py::test_a_running_release_is_scaled_its_queue_renamed_and_its_password_rotated
  kubectl logs --selector app.kubernetes.io/component=upgrade-guard: tests/cluster/test_upgrade.py::test_an_older_rabbitmq_is_refused_before_a_broker_is_touched
  kubectl exec <fullname>-broker-0 -- rabbitmqctl ...: tests/cluster/test_pages.py::test_the_commands_of_the_alerts_work_in_and_around_a_brokers_pod
  kubectl get pods: tests/cluster/test_pages.py::test_the_commands_of_the_alerts_work_in_and_around_a_brokers_pod
  kubectl describe pod: tests/cluster/test_pages.py::test_the_commands_of_the_alerts_work_in_and_around_a_brokers_pod
  kubectl logs --previous: tests/cluster/test_pages.py::test_the_commands_of_the_alerts_work_in_and_around_a_brokers_pod
  kubectl logs --all-containers: tests/cluster/production/test_profile.py::test_helm_3_tests_it_behind_policies_and_kubectl_has_the_lines
  rabbitmqctl cluster_status: tests/cluster/test_pages.py::test_the_commands_of_the_alerts_work_in_and_around_a_brokers_pod
  rabbitmq-diagnostics memory_breakdown: tests/cluster/test_pages.py::test_the_commands_of_the_alerts_work_in_and_around_a_brokers_pod
  rabbitmqctl list_connections name user connected_at: tests/cluster/test_pages.py::test_the_commands_of_the_alerts_work_in_and_around_a_brokers_pod
  rabbitmqctl list_connections name channels: tests/cluster/test_pages.py::test_the_commands_of_the_alerts_work_in_and_around_a_brokers_pod
  kubectl rollout status statefulset/<fullname>-broker: tests/cluster/test_pages.py::test_the_commands_of_the_alerts_work_in_and_around_a_brokers_pod
